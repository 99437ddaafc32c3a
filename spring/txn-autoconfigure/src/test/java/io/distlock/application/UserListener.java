package io.distlock.application;

import java.util.List;
import org.springframework.transaction.support.TransactionSynchronization;

/** Records the thread's user after the commit. */
public record UserListener(List<String> seen) implements TransactionSynchronization {

    public static final ThreadLocal<StringBuilder> USER = new ThreadLocal<>();

    @Override
    public void afterCommit() {
        seen.add(String.valueOf(USER.get()));
    }
}
