package io.distlock.txn.autoconfigure.http;

import io.distlock.concurrent.Waits;
import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import io.distlock.txn.autoconfigure.incoming.IncomingRequest;
import io.distlock.txn.remote.RemoteBranches.JoinResult;
import io.distlock.txn.remote.RemoteBranches.ServeResult;
import io.distlock.txn.remote.RemoteCallException;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.transport.OutgoingBranch;
import io.distlock.txn.transport.ServiceBranches;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The transport SPI, for the configured services. Thread-safe. */
record ConfiguredServiceBranches(BranchCaller caller, IncomingBranches incoming) implements ServiceBranches {

    @Override
    public Optional<OutgoingBranch> open(String service, String method, boolean safe) {
        return caller.open(service, method, safe).map(OutgoingBranch.class::cast);
    }

    @Override
    public Handled handle(String method, List<String> contexts, List<String> writes, Callable<Boolean> handler) {
        JoinResult result;
        try {
            result = Waits.join(incoming.join(contexts));
        } catch (IllegalStateException stopped) {
            return new Handled(Optional.empty(), Optional.of(stopped), Optional.empty());
        }
        if (result instanceof JoinResult.Refused refused) {
            return new Handled(
                    Optional.empty(),
                    Optional.of(new RemoteCallException(refused.refusal().message())),
                    Optional.empty());
        }
        IncomingBranches.Done done = incoming.perform(
                ((JoinResult.Joined) result).branch(),
                IncomingRequest.rpc(method, writes),
                () -> handler.call() ? HttpURLConnection.HTTP_OK : HttpURLConnection.HTTP_BAD_REQUEST);
        return new Handled(Optional.of(done.answer()), done.failure(), done.writes());
    }

    @Override
    public RemoteCalls.Answer execute(RemoteCalls.Order command) {
        ServeResult result = Waits.join(incoming.serve(command.method(), command.path(), List.of(command.command())));
        return result instanceof ServeResult.Answered answered
                ? new RemoteCalls.Answer(answered.status(), List.of(answered.outcome()))
                : new RemoteCalls.Answer(
                        ((ServeResult.Refused) result).refusal().status(), List.of());
    }
}
