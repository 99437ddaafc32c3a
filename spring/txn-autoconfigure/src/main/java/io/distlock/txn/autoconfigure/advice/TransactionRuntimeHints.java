package io.distlock.txn.autoconfigure.advice;

import io.distlock.spring.LibraryHook;
import io.distlock.txn.DistributedTransaction;
import java.sql.CallableStatement;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;

/**
 * Keeps the attributes of the annotation, which are read by name, the forms of decisions, the scripts of tables, and the proxies of JDBC
 * objects.
 */
final class TransactionRuntimeHints implements RuntimeHintsRegistrar {

    /** What decisions are read from and written as; the mapper finds their parts by name. */
    private static final List<String> RECORDS = List.of(
            "io.distlock.txn.log.DecisionCodec$Form",
            "io.distlock.txn.log.DecisionCodec$BranchForm",
            "io.distlock.txn.log.DecisionCodec$HeuristicForm");

    /** Their protected methods reveal the current route. */
    private static final List<String> ROUTERS =
            List.of(LibraryHook.SPRING_ROUTE.owner, LibraryHook.DYNAMIC_ROUTE.owner);

    /** Under JTA, the type of these proxies is chosen at run time. */
    private static final List<Class<?>> JDBC_OBJECTS = List.of(
            Statement.class, PreparedStatement.class, CallableStatement.class, ResultSet.class, DatabaseMetaData.class);

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        hints.reflection().registerType(DistributedTransaction.class, MemberCategory.INVOKE_DECLARED_METHODS);
        hints.resources().registerPattern("io/distlock/txn/*.sql");
        RECORDS.forEach(name -> hints.reflection()
                .registerType(
                        TypeReference.of(name),
                        MemberCategory.INVOKE_DECLARED_CONSTRUCTORS,
                        MemberCategory.INVOKE_DECLARED_METHODS,
                        MemberCategory.ACCESS_DECLARED_FIELDS));
        ROUTERS.forEach(name ->
                hints.reflection().registerTypeIfPresent(classLoader, name, MemberCategory.INVOKE_DECLARED_METHODS));
        hints.reflection()
                .registerTypeIfPresent(
                        classLoader,
                        "org.springframework.transaction.event.TransactionalApplicationListenerSynchronization",
                        MemberCategory.ACCESS_DECLARED_FIELDS);
        hints.reflection()
                .registerTypeIfPresent(
                        classLoader,
                        "org.springframework.transaction.support.ResourceHolderSynchronization",
                        MemberCategory.ACCESS_DECLARED_FIELDS,
                        MemberCategory.INVOKE_DECLARED_METHODS);
        JDBC_OBJECTS.forEach(hints.proxies()::registerJdkProxy);
    }
}
