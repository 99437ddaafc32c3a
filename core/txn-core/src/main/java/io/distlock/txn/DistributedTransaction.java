package io.distlock.txn;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method in a distributed transaction, whose branches all commit or all roll back, even if a process crashes.
 *
 * <pre>{@code
 * @DistributedTransaction(writesTo = "stock", timeout = "10s", businessKey = "#order.id")
 * @Transactional
 * public void place(Order order) {
 *     orders.save(order);                            // this service's database
 *     stock.deduct(order.item(), order.quantity());  // a call to another service
 * }
 * }</pre>
 *
 * <p>TCC tries, compensating steps, transactional messages and enlisted participants take part in the transaction. The configuration
 * determines how databases join it:
 *
 * <ul>
 *   <li>With {@code distlock.txn.services}, the SQL that this thread runs on a {@code DataSource} bean joins through XA. So does the SQL of
 *       each HTTP, gRPC or Dubbo call to a listed service, which needs the starter but no annotation. Changed rows stay locked until the outcome.
 *   <li>With {@code distlock.txn.xa.enabled}, XA databases and JMS brokers join through JTA instead.
 *   <li>With neither property, one database may write, and calls do not join.
 * </ul>
 *
 * <p>A rollback does not undo other effects, such as a write to Redis, SQL on another thread or a {@code REQUIRES_NEW} transaction. After an
 * {@link InDoubtFailure}, the transaction may have committed, so retry only an {@link Idempotent} method.
 *
 * <p>The annotation can also be used on a class, where it applies to all public methods, or as a meta-annotation. Only calls through the
 * Spring proxy are intercepted. The transaction ends when the method returns, so futures and publishers are rejected, except that an
 * {@code @Async} method may return a completed future. All string attributes support {@code ${...}} placeholders.
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Documented
public @interface DistributedTransaction {

    /** Alias for {@link #name()}. */
    String value() default "";

    /** The name in metrics, traces and the {@code transactions} endpoint. Defaults to the names of the class and method. */
    String name() default "";

    /**
     * A SpEL expression over the arguments, such as {@code #order.id}, by which operators find the transaction. Its first 200 characters appear in
     * logs, spans and the {@code transactions} endpoint, but never in metrics. A method that joins a transaction sets the key only if there is
     * none. If the evaluation fails, the method logs a warning and runs without a key.
     */
    String businessKey() default "";

    /**
     * The services that must write in the transaction, as {@code distlock.txn.services} names them. Unless each has prepared work for a direct
     * or indirect call, the transaction rolls back. This detects a call that a fallback has skipped, or that did not carry the transaction.
     *
     * <p>It does not prove that each call succeeded, so check error codes too. A call without the transaction commits by itself, unless its
     * handler declares {@link Propagation#MANDATORY}. The names apply once the body of the method begins, to the transaction in which it runs.
     */
    String[] writesTo() default {};

    /** Whether the method joins, suspends or begins a distributed transaction. Joining one does not change its settings. */
    Propagation propagation() default Propagation.REQUIRED;

    /**
     * The time allowed until the commit decision, such as {@code 10s} or {@code PT10S}. It also applies in called services, and the transaction
     * rolls back when it expires. Defaults to {@code distlock.txn.timeout}.
     */
    String timeout() default "";

    /**
     * Exception types that cause a rollback although a rule for a superclass says otherwise. By default, every exception rolls back, also a
     * checked one. If several rules match, the one that is closest to the exception's class applies.
     */
    Class<? extends Throwable>[] rollbackFor() default {};

    /**
     * Exception types that do not cause a rollback. For a checked exception that no rule of this annotation matches, the rules of
     * {@code @Transactional} on the same method apply.
     */
    Class<? extends Throwable>[] noRollbackFor() default {};

    /**
     * Whether a failed call or step rolls the transaction back even if the method catches its exception. A call fails if it has no response, if
     * its service rolls back, or if a request other than GET, HEAD or OPTIONS returns a status of 400 or more, except 404.
     *
     * <p>On the method that begins the transaction, {@code false} makes every call and step optional. On a method that joins, it makes only the
     * calls of that method optional. That method must catch their exceptions itself.
     */
    boolean rollbackOnBranchFailure() default true;

    /**
     * Declares that no remote call of the transaction needs the writes of another call or of its callers, which it cannot see. This
     * allows different handlers and callbacks to use different rows of one table. It applies where the transaction begins, for all services.
     */
    boolean independentCalls() default false;

    /**
     * Whether the method waits for the branches to commit, for up to {@code distlock.txn.completion-timeout}, or returns as soon as the
     * decision is durable.
     */
    Completion completion() default Completion.SYNC;

    /** The decision log: a configured type, such as {@code jdbc}, or a bean name. Defaults to {@code distlock.txn.log.type}. */
    String log() default "";
}
