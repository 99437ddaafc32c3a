package io.distlock.generated;

import io.distlock.generated.Options.Ending;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.util.ReflectionUtils;

/** One call of a method of {@link Work} or of one of its parts. If that method takes a {@code Runnable}, it runs the body. */
record Step(Method operation, List<Object> arguments, List<Step> body) {

    static Method operationNamed(String name) {
        return Stream.of(Work.class, SqlWork.class, EntityWork.class, CacheWork.class, CallbackWork.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    String name() {
        return operation.getName();
    }

    boolean is(String... names) {
        return List.of(names).contains(name());
    }

    boolean hasAny(Object... values) {
        return Stream.of(values).anyMatch(arguments::contains);
    }

    boolean rollsBack() {
        return hasAny(Ending.EXCEPTION, Ending.ROLLBACK_ONLY, Ending.FAILING_STATEMENT);
    }

    boolean usesEntity() {
        return is("findAccount", "changeAccount", "findProduct", "changeProduct");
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
            String path = work.journal.path;
            all.add((Runnable) () -> IntStream.range(0, body.size())
                    .forEach(i ->
                            work.step(Place.child(path, i), () -> body.get(i).run(work))));
        }
        ReflectionUtils.makeAccessible(operation);
        ReflectionUtils.invokeMethod(
                operation,
                part().map(field -> ReflectionUtils.getField(field, work)).orElse(work),
                all.toArray());
    }

    String toJava() {
        StringJoiner call = new StringJoiner(
                ", ", "w." + part().map(field -> field.getName() + ".").orElse("") + name() + "(", ");\n");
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

    /** The field of {@link Work} that has this operation. */
    private Optional<Field> part() {
        Optional<Field> part =
                Optional.ofNullable(ReflectionUtils.findField(Work.class, null, operation.getDeclaringClass()));
        part.ifPresent(ReflectionUtils::makeAccessible);
        return part;
    }
}
