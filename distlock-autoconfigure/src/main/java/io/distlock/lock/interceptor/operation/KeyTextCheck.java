package io.distlock.lock.interceptor.operation;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.springframework.util.ClassUtils;

/**
 * Reports a requested key that contains an object's identity, or that an annotation of the same name would write differently. A {@link
 * LockKey} keeps only the text of its parts, so the check reads that text. Thread-safe.
 */
public final class KeyTextCheck {

    /** Keys can come from user input, and a class loader remembers each name that it is asked for. */
    private static final int TYPES_MAX = 1_000;

    private static final Pattern HASH = Pattern.compile("%40[0-9a-f]{4,8}+(?![\\w.])");
    private static final Pattern IDENTITY =
            Pattern.compile("(\\[[BCDFIJSZ]|\\[L[\\w.$]++;|(?<![\\w.$])[a-z0-9_.]*+[A-Z][\\w.$]*+)@[0-9a-f]");

    private final Map<String, List<KeyExpression>> annotations = new ConcurrentHashMap<>();
    private final Map<String, Boolean> identityTypes = new ConcurrentHashMap<>();
    private final Supplier<Problems> problems;

    public KeyTextCheck(Supplier<Problems> problems) {
        this.problems = problems;
    }

    public void declared(LockOperation operation) {
        List<KeyExpression> expressions =
                annotations.computeIfAbsent(operation.name(), any -> new CopyOnWriteArrayList<>());
        operation.key().ifPresent(expressions::add);
        expressions.addAll(operation.keys());
    }

    public void used(LockKey key) {
        List<KeyExpression> expressions = annotations.getOrDefault(key.name(), List.of());
        if (hasHash(key.encodedKey())
                && expressions.stream().noneMatch(each -> each.identities().hasReported())) {
            IDENTITY.matcher(String.join(":", key.keyParts()))
                    .results()
                    .map(match -> match.group(1))
                    .filter(this::isIdentityType)
                    .forEach(type -> problems.get().report(LockProblem.IDENTITY_KEY_IN_CODE, key.name(), type));
        }
        boolean isForeign = !expressions.isEmpty()
                && KeyForms.isObjectText(key)
                && expressions.stream().noneMatch(each -> each.forms().givesObjectText());
        for (KeyExpression each : expressions) {
            if ((isForeign && each.forms().isKnown()) || each.forms().isAlias(key)) {
                problems.get().report(LockProblem.MIXED_KEYS, key.name(), new Detail(each.expression()));
                return;
            }
        }
    }

    private static boolean hasHash(String encoded) {
        int at = encoded.indexOf("%40");
        return at >= 0 && HASH.matcher(encoded).find(at);
    }

    private boolean isIdentityType(String name) {
        return identityTypes.size() < TYPES_MAX
                ? identityTypes.computeIfAbsent(name, KeyTextCheck::hasIdentityText)
                : identityTypes.getOrDefault(name, false);
    }

    private static boolean hasIdentityText(String name) {
        try {
            return IdentityKeyCheck.hasIdentityText(Class.forName(name, false, ClassUtils.getDefaultClassLoader()));
        } catch (ClassNotFoundException | RuntimeException | LinkageError ordinaryText) {
            return false;
        }
    }
}
