package io.distlock.spring.spel;

import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.spring.settings.NearestName;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.support.ReflectivePropertyAccessor;

/**
 * What the declared types of the parameters tell of an expression before it is ever evaluated: a property that does not exist, and the type
 * of the result. Types that may have more properties than they declare, such as interfaces, tell nothing.
 */
public record ExpressionTypes(ExpressionScope scope, String attribute, String text) {

    private static final Properties PROPERTIES = new Properties();

    public Method method() {
        return scope.method();
    }

    /**
     * Type of the result, {@link ResolvableType#NONE} if only a call can tell.
     *
     * @throws RuntimeException if there is a property that no argument can have
     */
    ResolvableType check(SpelNode root) {
        for (int i = 0; i < root.getChildCount(); i++) {
            if (!(root instanceof CompoundExpression)) {
                check(root.getChild(i));
            }
        }
        return typeOf(root, root.getChildCount(), this::tellMissing);
    }

    /** Type of a node, {@link ResolvableType#NONE} if it is unknown. Reports nothing. */
    public ResolvableType declaredType(SpelNode node) {
        return declaredType(node, node.getChildCount());
    }

    /** Type of the first steps of a path such as {@code #order.customer.id}. */
    public ResolvableType declaredType(SpelNode node, int steps) {
        return typeOf(node, steps, (property, type) -> {});
    }

    private ResolvableType typeOf(SpelNode node, int steps, BiConsumer<String, Class<?>> missing) {
        if (node instanceof VariableReference) {
            return scope.parameters()
                    .index(node.toStringAST().substring(1))
                    .map(i -> known(ResolvableType.forMethodParameter(method(), i)))
                    .orElse(ResolvableType.NONE);
        }
        if (!(node instanceof CompoundExpression)) {
            return ResolvableType.NONE;
        }
        ResolvableType type = typeOf(node.getChild(0), node.getChild(0).getChildCount(), missing);
        for (int i = 1; i < steps && !type.equals(ResolvableType.NONE); i++) {
            type = node.getChild(i) instanceof PropertyOrFieldReference property
                    ? typeOf(property.getName(), type, missing)
                    : ResolvableType.NONE;
        }
        return type;
    }

    private ResolvableType typeOf(String property, ResolvableType owner, BiConsumer<String, Class<?>> missing) {
        Class<?> type = owner.toClass();
        if (type.isArray() || type == Object.class || type == Optional.class) {
            return ResolvableType.NONE;
        }
        Optional<ResolvableType> found = PROPERTIES.find(property, owner);
        if (found.isEmpty() && !Modifier.isAbstract(type.getModifiers())) {
            missing.accept(property, type);
        }
        return found.map(ExpressionTypes::known).orElse(ResolvableType.NONE);
    }

    /** A subclass may have it. */
    private void tellMissing(String property, Class<?> type) {
        String problem =
                "%s = \"%s\" reads '%s', which %s does not have".formatted(attribute, text, property, type.getName());
        String advice = NearestName.of(property, PROPERTIES.names(type))
                .map("Did you mean '%s'?"::formatted)
                .orElse("Write the name of one of its properties.");
        if (Modifier.isFinal(type.getModifiers())) {
            throw scope.invalid(problem, advice);
        }
        scope.problems().report(AnnotationProblem.UNKNOWN_EXPRESSION_PROPERTY, scope, problem, advice);
    }

    /** What a type variable stands for may differ from bean to bean. */
    private static ResolvableType known(ResolvableType type) {
        return type.getType() instanceof TypeVariable || type.resolve() == null ? ResolvableType.NONE : type;
    }

    /** Finds properties as expressions do. */
    private static final class Properties extends ReflectivePropertyAccessor {

        Optional<ResolvableType> find(String name, ResolvableType owner) {
            Method getter = findGetterForProperty(name, owner.toClass(), false);
            if (getter != null) {
                return Optional.of(ResolvableType.forMethodReturnType(getter, owner.toClass()));
            }
            @Nullable Field field = findField(name, owner.toClass(), false);
            return field == null ? Optional.empty() : Optional.of(ResolvableType.forField(field, owner));
        }

        /** Names that {@link #find} knows, and some more. */
        List<String> names(Class<?> type) {
            return Stream.concat(
                            Arrays.stream(type.getMethods())
                                    .filter(method -> method.getParameterCount() == 0)
                                    .map(method -> method.getName().replaceFirst("^(?:get|is)(?=[A-Z])", "")),
                            Arrays.stream(type.getFields()).map(Field::getName))
                    .map(name -> name.substring(0, 1).toLowerCase(Locale.ROOT) + name.substring(1))
                    .distinct()
                    .toList();
        }
    }
}
