package io.distlock.lock.interceptor.operation;

import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.spel.ExpressionTypes;
import java.util.Collection;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.OpPlus;

/**
 * Warns of a collection in {@code key}, which is one lock, so that overlapping collections do not exclude each other. An inline list is an
 * intended composite key. Declared types are checked at startup, and other results in each call. Thread-safe.
 */
public final class CollectionKeyCheck {

    private final SpelNode root;
    private final ExpressionTypes types;

    /** Null unless calls have to be checked. */
    private volatile @Nullable Findings findings;

    CollectionKeyCheck(SpelNode root, ExpressionTypes types) {
        this.root = root;
        this.types = types;
    }

    public void checkDeclaredTypes(Findings findings) {
        if (usesWholeCollection(root)) {
            warn(findings);
        } else if (!hasInlineList(root)) {
            this.findings = findings;
        }
    }

    void checkKey(@Nullable Object key) {
        Findings target = findings;
        if (target != null && key != null && isCollection(key.getClass())) {
            findings = null;
            warn(target);
        }
    }

    private boolean usesWholeCollection(SpelNode node) {
        return node instanceof OpPlus
                ? children(node).anyMatch(this::usesWholeCollection)
                : isCollection(types.declaredType(node).toClass());
    }

    private void warn(Findings target) {
        target.report(LockProblem.COLLECTION_KEY, types.method(), types.text());
    }

    /** Bytes and characters form one value, such as a hash. */
    private static boolean isCollection(Class<?> type) {
        return type.isArray() ? type != byte[].class && type != char[].class : Collection.class.isAssignableFrom(type);
    }

    private static boolean hasInlineList(SpelNode node) {
        return node instanceof InlineList || children(node).anyMatch(CollectionKeyCheck::hasInlineList);
    }

    private static Stream<SpelNode> children(SpelNode node) {
        return IntStream.range(0, node.getChildCount()).mapToObj(node::getChild);
    }
}
