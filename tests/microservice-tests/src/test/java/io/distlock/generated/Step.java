package io.distlock.generated;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.util.ReflectionUtils;

/** One call of a method of {@link Work}. If that method takes a {@code Runnable}, it runs the body. */
record Step(Method operation, List<Object> arguments, List<Step> body) {

    String name() {
        return operation.getName();
    }

    boolean is(String... names) {
        return List.of(names).contains(name());
    }

    boolean hasAny(Object... values) {
        return Stream.of(values).anyMatch(arguments::contains);
    }

    boolean isBlock() {
        return operation.getParameterCount() > arguments.size();
    }

    Object simplestArgument(int index) {
        return operation.getParameterTypes()[index].getEnumConstants()[0];
    }

    boolean isSimplificationOf(Step other) {
        return operation.equals(other.operation)
                && IntStream.range(0, arguments.size())
                        .allMatch(i -> hasAny(other.arguments.get(i), simplestArgument(i)));
    }

    Step withBody(List<Step> steps) {
        return new Step(operation, arguments, steps);
    }

    Stream<Step> flattened() {
        return Stream.concat(Stream.of(this), body.stream().flatMap(Step::flattened));
    }

    void run(Work work) {
        List<Object> all = new ArrayList<>(arguments);
        if (isBlock()) {
            all.add((Runnable) () -> body.forEach(step -> step.run(work)));
        }
        ReflectionUtils.makeAccessible(operation);
        ReflectionUtils.invokeMethod(operation, work, all.toArray());
    }

    String toJava() {
        StringJoiner call = new StringJoiner(", ", "w." + name() + "(", ");\n");
        arguments.forEach(value -> call.add(value.getClass().getSimpleName() + "." + value));
        if (isBlock()) {
            call.add("() -> {\n"
                    + body.stream()
                            .map(Step::toJava)
                            .collect(Collectors.joining())
                            .indent(4) + "}");
        }
        return call.toString();
    }
}
