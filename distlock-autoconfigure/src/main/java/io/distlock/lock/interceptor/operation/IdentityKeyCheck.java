package io.distlock.lock.interceptor.operation;

import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.spel.ExpressionTypes;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.util.ClassUtils;

/**
 * Reports a key that contains an object's identity, such as {@code Order@752e50c6}, so that equal arguments lock different keys. Declared
 * types are checked at startup, and the arguments of other types in each call. Thread-safe.
 */
public final class IdentityKeyCheck {

    private final SpelNode root;
    private final ExpressionTypes types;

    /** Shared with the startup checks once they have run, so that a method gets one warning. */
    private volatile @Nullable Findings findings;

    private volatile boolean hasReported;

    IdentityKeyCheck(SpelNode root, ExpressionTypes types) {
        this.root = root;
        this.types = types;
    }

    public void checkDeclaredTypes(Findings findings) {
        this.findings = findings;
        check(root, findings);
    }

    void checkKey(@Nullable Object key, @Nullable Object[] arguments) {
        Findings target = findings;
        if (target == null || root instanceof VariableReference) {
            return;
        }
        if (key instanceof Collection<?> parts) {
            parts.forEach(part -> checkKey(part, arguments));
        } else if (key instanceof String text && text.indexOf('@') >= 0) {
            for (Object argument : arguments) {
                if (argument != null
                        && text.contains(argument.getClass().getName() + "@")
                        && hasIdentityText(argument.getClass())) {
                    report(argument.getClass(), false, target);
                }
            }
        }
    }

    boolean hasReported() {
        return hasReported;
    }

    private void check(SpelNode node, Findings findings) {
        for (int i = 0; i < node.getChildCount(); i++) {
            SpelNode child = node.getChild(i);
            check(child, findings);
            ResolvableType type = types.declaredType(child);
            if (node instanceof OpPlus) {
                checkText(type, true, new HashSet<>(), findings);
            } else if (isCall(node, "formatted")) {
                checkText(type.isArray() ? type.getComponentType() : type, false, new HashSet<>(), findings);
            } else if (node instanceof CompoundExpression && i > 0 && child.getChildCount() == 0) {
                checkCall(types.declaredType(node, i), child, findings);
            }
        }
    }

    private void checkCall(ResolvableType receiver, SpelNode call, Findings findings) {
        Class<?> type = receiver.toClass();
        if (isCall(call, "toString")) {
            checkText(receiver, false, new HashSet<>(), findings);
        } else if (isCall(call, "hashCode") && (type.isEnum() || (isConcrete(type) && inherits(type, "hashCode")))) {
            report(type, type.isEnum() || Modifier.isFinal(type.getModifiers()), findings);
        }
    }

    /** @param converted whether Spring converts the value, which lists the elements of an array or collection */
    private void checkText(ResolvableType type, boolean converted, Set<String> seen, Findings findings) {
        Class<?> raw = type.toClass();
        if (!seen.add(type.toString())) {
            return;
        }
        if (raw.isArray() && converted) {
            checkText(type.getComponentType(), true, seen, findings);
        } else if (isConcrete(raw) && hasIdentityText(raw) && !Collection.class.isAssignableFrom(raw)) {
            report(raw, Modifier.isFinal(raw.getModifiers()), findings);
        } else {
            boolean convertsParts = converted && !raw.isRecord() && !Map.class.isAssignableFrom(raw);
            parts(type).forEach(part -> checkText(part, convertsParts, seen, findings));
        }
    }

    /** The types whose text is part of the text of this type. The compiler declares the {@code toString} of a record final. */
    private static Stream<ResolvableType> parts(ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw.isRecord()
                && Modifier.isFinal(ClassUtils.getMethod(raw, "toString").getModifiers())) {
            return Stream.of(raw.getRecordComponents())
                    .map(component -> ResolvableType.forMethodReturnType(component.getAccessor()));
        }
        return Stream.of(Collection.class, Map.class, Optional.class)
                .filter(container -> raw.getName().startsWith("java.") && container.isAssignableFrom(raw))
                .flatMap(container -> Stream.of(type.as(container).getGenerics()));
    }

    /** @param certain false if a subclass may override the method */
    private void report(Class<?> type, boolean certain, Findings findings) {
        hasReported = true;
        findings.report(
                certain ? LockProblem.IDENTITY_KEY : LockProblem.POSSIBLE_IDENTITY_KEY,
                types.method(),
                types.attribute(),
                types.text(),
                type.getTypeName());
    }

    private static boolean isCall(SpelNode node, String name) {
        return node instanceof MethodReference call && call.getName().equals(name);
    }

    private static boolean isConcrete(Class<?> type) {
        return type.isArray() || (type != Object.class && !Modifier.isAbstract(type.getModifiers()));
    }

    /** {@link Object#toString()} uses the hash code, so the text is stable if the class overrides either method. */
    static boolean hasIdentityText(Class<?> type) {
        return inherits(type, "toString") && inherits(type, "hashCode");
    }

    private static boolean inherits(Class<?> type, String name) {
        Method method = ClassUtils.getMethodIfAvailable(type, name, new Class<?>[0]);
        return method != null && method.getDeclaringClass() == Object.class;
    }
}
