package io.distlock.lock.autoconfigure.quorum;

import io.distlock.consensus.Register;
import io.distlock.diagnostics.Problems;
import io.distlock.lock.LockMode;
import io.distlock.lock.autoconfigure.LockConfigurationException;
import io.distlock.lock.autoconfigure.LockStoreFactory;
import io.distlock.lock.quorum.QuorumLockStore;
import io.distlock.lock.quorum.QuorumLockStoreOptions;
import io.distlock.spring.BeanChoice;

/** Makes stores on the register of the application. Only used where they are asked for by name. Thread-safe. */
record QuorumLockStoreFactory(QuorumLockStoreOptions options, BeanChoice<Register> registers, Problems problems)
        implements LockStoreFactory {

    @Override
    public String type() {
        return "quorum";
    }

    @Override
    public void validate() {
        chosen();
    }

    @Override
    public boolean offers(LockMode mode) {
        return mode == LockMode.EXCLUSIVE;
    }

    @Override
    public String place() {
        return "Register '%s'".formatted(chosen());
    }

    @Override
    public Created create() {
        QuorumLockStore store = QuorumLockStore.create(registers.get(chosen()), options);
        store.reportTo(problems);
        return new Created(store, () -> {});
    }

    private String chosen() {
        return registers
                .chosen()
                .orElseThrow(() -> new LockConfigurationException(
                        "Lock store 'quorum' needs a Register bean, and there is none",
                        "Add io.distlock:consensus-spring-boot-starter and set distlock.consensus.nodes to three or five"
                                + " independent servers; or define a bean of type io.distlock.consensus.Register."));
    }
}
