package io.distlock.txn.autoconfigure;

import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;

/** Makes logs in memory, where that is allowed. What one life of the context has decided is known in the next. Thread-safe. */
final class MemoryDecisionLogFactory implements DecisionLogFactory {

    private final Runnable onUse;
    private final boolean allowed;
    private final MemoryDecisions decisions = new MemoryDecisions(new SecureRandom());

    MemoryDecisionLogFactory(boolean allowed, Runnable onUse) {
        this.onUse = onUse;
        this.allowed = allowed;
    }

    @Override
    public String type() {
        return "memory";
    }

    @Override
    public boolean isConfigured() {
        return allowed;
    }

    @Override
    public void validate() {
        if (!allowed) {
            throw new TransactionConfigurationException(
                    "The decision log 'memory' forgets decisions when the process ends, which leaves prepared branches in doubt"
                            + " indefinitely",
                    "Use another log; or, in tests, set distlock.txn.log.memory.allowed=true.");
        }
    }

    @Override
    public Created create(String process, ScheduledExecutorService timer) {
        validate();
        onUse.run();
        MemoryDecisionLog memory = new MemoryDecisionLog(decisions, process, InstantSource.system());
        return new Created(memory, memory::close);
    }
}
