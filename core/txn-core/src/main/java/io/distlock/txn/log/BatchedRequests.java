package io.distlock.txn.log;

import io.distlock.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Sends many requests in batches, so that one call does not fill the queue of the server. */
public record BatchedRequests(int size) {

    /** Those that were there, in their order; fails if one failed. */
    public <T, R> CompletionStage<List<R>> present(
            List<T> wanted, Function<T, ? extends CompletionStage<Optional<R>>> ask) {
        return after(wanted, ask, List.of());
    }

    private <T, R> CompletionStage<List<R>> after(
            List<T> wanted, Function<T, ? extends CompletionStage<Optional<R>>> ask, List<R> found) {
        if (wanted.isEmpty()) {
            return CompletableFuture.completedStage(found);
        }
        int together = Math.min(size, wanted.size());
        return Stages.all(wanted.subList(0, together), ask).thenCompose(answers -> {
            List<R> all = new ArrayList<>(found);
            answers.forEach(answer -> answer.ifPresent(all::add));
            return after(wanted.subList(together, wanted.size()), ask, all);
        });
    }
}
