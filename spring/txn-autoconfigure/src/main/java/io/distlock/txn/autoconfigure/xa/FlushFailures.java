package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.Supertypes;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.support.PersistenceExceptionTranslator;

/** Translates the failure of a JPA flush before a JTA commit, as {@code JpaTransactionManager} does. Thread-safe. */
record FlushFailures(ObjectProvider<PersistenceExceptionTranslator> translators) {

    private static final String PERSISTENCE_EXCEPTION = "jakarta.persistence.PersistenceException";

    /** Empty for the failures of other synchronizations, of which a translator would also accept some. */
    Optional<DataAccessException> translate(RuntimeException failure) {
        Throwable cause = failure.getCause(); // Hibernate wraps a transient reference in an IllegalStateException
        if (!isOfJpa(failure) && (cause == null || !isOfJpa(cause))) {
            return Optional.empty();
        }
        return translators
                .orderedStream()
                .flatMap(translator -> Stream.ofNullable(translator.translateExceptionIfPossible(failure)))
                .findFirst();
    }

    /** By name, because JPA is optional. */
    private static boolean isOfJpa(Throwable failure) {
        return Supertypes.include(failure.getClass(), PERSISTENCE_EXCEPTION::equals);
    }
}
