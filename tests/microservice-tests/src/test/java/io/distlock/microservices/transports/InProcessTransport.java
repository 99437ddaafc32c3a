package io.distlock.microservices.transports;

import io.distlock.microservices.RecordingService;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.transport.CommandSender;
import io.distlock.txn.transport.OutgoingBranch;
import io.distlock.txn.transport.ServiceBranches;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;

/** A transport to the stock service that uses only the public SPI. A new thread stands in for the network. Thread-safe. */
final class InProcessTransport implements CommandSender {

    private final List<String> commands = new CopyOnWriteArrayList<>();
    private volatile @Nullable ApplicationContext stock;
    private volatile boolean used;

    /** Also leaves commands to HTTP until the next call, so that the other clients are tested with their own transport. */
    void connect(ApplicationContext service) {
        stock = service;
        used = false;
        commands.clear();
    }

    /** The paths of the commands that were sent. */
    List<String> commands() {
        return commands;
    }

    String record(ServiceBranches caller, String id) {
        used = true;
        RecordingService.Calls calls = bean(RecordingService.Calls.class);
        Optional<OutgoingBranch> branch = caller.open("stock", "record", false);
        if (branch.isEmpty()) {
            return remotely(() -> calls.record(id));
        }
        List<String> contexts = List.of(branch.get().context());
        ServiceBranches.Handled handled = remotely(() -> bean(ServiceBranches.class)
                .handle("record", contexts, branch.get().writes().stream().toList(), () -> calls.record(id)
                        .equals(id)));
        branch.get()
                .responded(
                        handled.failure().isEmpty(),
                        "a result",
                        handled.vote().stream().toList(),
                        handled.writes().stream().toList());
        if (handled.failure().isPresent()) {
            throw new IllegalStateException("The call failed", handled.failure().get());
        }
        return id;
    }

    @Override
    public boolean reaches(String service) {
        return used && service.equals("stock");
    }

    @Override
    public RemoteCalls.Answer send(String service, RemoteCalls.Order command, Duration timeout) {
        commands.add(command.path());
        return remotely(() -> bean(ServiceBranches.class).execute(command));
    }

    private <T> T bean(Class<T> type) {
        return Objects.requireNonNull(stock).getBean(type);
    }

    private static <T> T remotely(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task, "in-process-server").start())
                .join();
    }
}
