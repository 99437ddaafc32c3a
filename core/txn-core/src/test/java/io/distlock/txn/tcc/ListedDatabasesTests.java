package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.ActionPolicy;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.LoggedProblems;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ListedDatabasesTests {

    private final Routing routing = new Routing();

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    /** Accepts the problem, as an application with aliases does. */
    private final ListedDatabases databases = new ListedDatabases(
            "Ledger",
            routing,
            new Problems(
                    () -> ActionPolicy.of(name -> List.of(), false),
                    (message, remedy) -> new IllegalArgumentException(message),
                    System::nanoTime));

    @Test
    void keysAreNotReadForEveryTry() {
        tryIn("north", "north", "south", "south", "north");

        assertThat(routing.reads).isEqualTo(2);
    }

    @Test
    void eachUnlistedKeyIsReportedOnce() {
        tryIn("south", "west", "south", "north", "west");

        assertThat(logged.of(TccProblem.UNLISTED_DATABASE))
                .satisfiesExactly(first -> assertThat(first).contains("'south'"), second -> assertThat(second)
                        .contains("'west'"));
    }

    @Test
    void keyThatWasAddedSinceTheLastReadIsNotReported() {
        tryIn("north");
        routing.keys = () -> List.of("north", "south");

        tryIn("south");

        assertThat(logged.of(TccProblem.UNLISTED_DATABASE)).isEmpty();
    }

    @Test
    @SuppressWarnings("NullAway") // applications without null checks return it for their default database
    void nullKeyIsReportedWithoutFailingTheTry() {
        routing.key = null;

        assertThat(databases.current()).isNull();
        assertThat(logged.of(TccProblem.UNLISTED_DATABASE))
                .singleElement()
                .asString()
                .contains("'null'");
    }

    @Test
    void failureToReadTheKeysIsReportedWithoutFailingTheTry() {
        routing.keys = () -> {
            throw new IllegalStateException("directory is down");
        };

        tryIn("north", "north");

        assertThat(logged.of(TccProblem.UNLISTED_DATABASE))
                .singleElement()
                .asString()
                .contains("directory is down");
    }

    @Test
    void reportedKeysAreBounded() {
        for (int i = 0; i <= ListedDatabases.REPORTED_MAX; i++) {
            tryIn("tenant" + i);
        }

        assertThat(logged.of(TccProblem.UNLISTED_DATABASE)).hasSize(ListedDatabases.REPORTED_MAX);
    }

    private void tryIn(String... keys) {
        for (String key : keys) {
            routing.key = key;
            assertThat(databases.current()).isEqualTo(key);
        }
    }

    private static final class Routing implements DatabaseRouting {

        String key = "north";
        Supplier<Collection<String>> keys = () -> List.of("north");
        int reads;

        @Override
        public String current() {
            return key;
        }

        @Override
        public Collection<String> all() {
            reads++;
            return keys.get();
        }

        @Override
        public <T> T within(String database, Callable<T> work) throws Exception {
            return work.call();
        }
    }
}
