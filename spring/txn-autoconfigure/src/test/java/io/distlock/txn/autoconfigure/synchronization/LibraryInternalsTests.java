package io.distlock.txn.autoconfigure.synchronization;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.ChangedLibrary;
import io.distlock.spring.LibraryInternals;
import java.util.concurrent.Callable;
import org.apache.commons.logging.impl.NoOpLog;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.junit.jupiter.api.Test;

class LibraryInternalsTests {

    @Test
    void supportedHibernateHasEveryMethod() {
        assertThat(new Check().call()).isEmpty();
    }

    @Test
    void warningNamesAMethodThatANestedClassCalls() throws Exception {
        ChangedLibrary hibernate =
                ChangedLibrary.without(LogicalConnectionImplementor.class.getName(), "manualDisconnect");

        assertThat(hibernate.run(Check.class))
                .contains("This version of Hibernate lacks", ".manualDisconnect]. JPA fails. Upgrade distlock");
    }

    @Test
    void methodWithAFallbackMayBeMissing() throws Exception {
        ChangedLibrary hibernate =
                ChangedLibrary.without("org.hibernate.engine.spi.ActionQueue", "hasAnyQueuedActions");

        assertThat(hibernate.run(Check.class)).isEmpty();
    }

    static final class Check implements Callable<String> {

        @Override
        public String call() {
            StringBuilder warnings = new StringBuilder();
            LibraryInternals.of("Hibernate")
                    .calledBy("io.distlock.txn.autoconfigure.database.HibernateSessions")
                    .calledBy("io.distlock.txn.autoconfigure.xa.HibernateFlushing")
                    .calledBy("io.distlock.txn.autoconfigure.joined.JpaWork")
                    .calledBy("io.distlock.txn.autoconfigure.cache.HibernateCache")
                    .calledBy("io.distlock.txn.autoconfigure.joined.RoutedContexts")
                    .checkOrWarn(
                            new NoOpLog() {
                                @Override
                                public void warn(Object message) {
                                    warnings.append(message);
                                }
                            },
                            "JPA fails.");
            return warnings.toString();
        }
    }
}
