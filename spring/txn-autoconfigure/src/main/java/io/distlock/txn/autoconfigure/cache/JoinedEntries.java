package io.distlock.txn.autoconfigure.cache;

import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.conflict.BranchWrites;
import io.distlock.txn.xa.joined.JoinedWork;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** The tables of a {@link HibernateCache} that one transaction has written on joined connections. Confined to its thread. */
final class JoinedEntries implements JoinedResource {

    private static final Pattern STATEMENT_EXECUTORS = Pattern.compile("org\\.hibernate\\.(?:engine\\.jdbc|sql|id)\\.");

    /** The tables for which Hibernate has reported changes. */
    final Set<String> knownWrites = new HashSet<>();

    final JoinedWork work;

    private final BranchWrites otherSql = new BranchWrites();

    JoinedEntries(JoinedWork work, Set<String> cachedTables) {
        this.work = work;
        work.onChange(text -> {
            if (text.isCall() || (!Collections.disjoint(cachedTables, text.writtenTables()) && !isSentByHibernate())) {
                otherSql.add(text);
            }
        });
    }

    /** Whether rows of the tables may have changed without Hibernate knowing which. */
    boolean hasUnknownWrites(Set<String> tables, boolean includesInserts) {
        return work.mayHaveWritten(tables::contains, includesInserts)
                && (Collections.disjoint(knownWrites, tables)
                        || (otherSql.wasAttempted() && otherSql.mayInclude(tables::contains, includesInserts)));
    }

    /** Only its nearest frame counts, because Hibernate also calls the application's listeners and JDBC work. */
    private static boolean isSentByHibernate() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.startsWith("org.hibernate."))
                        .findFirst())
                .filter(name -> STATEMENT_EXECUTORS.matcher(name).lookingAt())
                .isPresent();
    }
}
