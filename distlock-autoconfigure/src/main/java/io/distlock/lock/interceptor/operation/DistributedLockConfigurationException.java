package io.distlock.lock.interceptor.operation;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.DistributedLockException;
import io.distlock.spring.proxy.Findings;
import java.io.Serial;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** A {@link DistributedLock} method that cannot work as it is written: mend the annotation, the method or its settings. */
public class DistributedLockConfigurationException extends DistributedLockException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final String method;
    private final String problem;
    private final String action;

    public DistributedLockConfigurationException(Method method, String problem, String action) {
        this(Findings.describe(method), problem, action, null);
    }

    public DistributedLockConfigurationException(
            Method method, String problem, String action, @Nullable Throwable cause) {
        this(Findings.describe(method), problem, action, cause);
    }

    @SuppressWarnings("NullAway") // the superclass passes the cause to Throwable, which takes null
    private DistributedLockConfigurationException(
            String method, String problem, String action, @Nullable Throwable cause) {
        super("@DistributedLock on %s: %s. %s".formatted(method, problem, action), cause);
        this.method = method;
        this.problem = problem;
        this.action = action;
    }

    /** Class, name and parameter types of the annotated method. */
    public String method() {
        return method;
    }

    /** What is wrong, without a full stop. */
    public String problem() {
        return problem;
    }

    /** What to do about it, as a sentence. */
    public String action() {
        return action;
    }
}
