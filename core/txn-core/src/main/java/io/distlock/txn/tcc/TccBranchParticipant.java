package io.distlock.txn.tcc;

import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.ManualSettlement;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import io.distlock.txn.tcc.codec.ArgumentCodec;
import io.distlock.txn.tcc.codec.ArgumentRecord;
import io.distlock.txn.tcc.codec.ArgumentWarnings;
import io.distlock.txn.tcc.codec.GeneratedArguments;
import io.distlock.txn.tcc.codec.ResultCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/** A try of one class as a participant. A try that has succeeded is the vote, so prepare only looks what became of it. Thread-safe. */
final class TccBranchParticipant implements TransactionParticipant, ManualSettlement {

    /** The field of the recorded arguments that holds the key of the {@link DatabaseRouting}. */
    private static final String DATABASE = "database";

    private static final int PATH_LENGTH_MAX = 500;

    private final TccMethods methods;
    private final Supplier<?> target;
    private final BranchFence fence;
    private final RowSteps steps;
    private final ArgumentCodec codec;
    private final Optional<ResultCodec> results;
    private final CompensationOrder order;
    private final TriedHere tried;
    private final Problems problems;

    /** Null unless this is a compensating step whose effects are outside the database. */
    private final @Nullable StepClaims claims;

    TccBranchParticipant(
            TccMethods methods,
            Supplier<?> target,
            BranchFence fence,
            RowSteps steps,
            TccOptions options,
            TriedHere tried,
            Problems problems) {
        this.methods = methods;
        this.target = target;
        this.fence = fence;
        this.steps = steps;
        this.codec = codec(methods.participant(), methods.attempt().recorded(), options, problems);
        this.results = methods.recordedResult()
                .map(type ->
                        new ResultCodec(codec(methods.participant() + " (result)", List.of(type), options, problems)));
        this.order = new CompensationOrder(steps);
        this.tried = tried;
        this.problems = problems;
        this.claims = methods.isCompensating() && fence instanceof IntentFence
                ? new StepClaims(steps, options.callTimeout())
                : null;
    }

    @Override
    public String name() {
        return methods.participant();
    }

    /** Runs the try in an enlisted branch. The caller reports the result to the transaction. */
    BranchFence.Returned attempt(
            Transaction transaction,
            BranchId branch,
            boolean isRetry,
            GeneratedArguments generated,
            @Nullable Object[] arguments,
            TryCall call)
            throws Exception {
        steps.transactions().verifyTenant();
        Optional<String> database = tried.begins(branch);
        UnaryOperator<String> extend = plain -> {
            String marked = methods.isCompensating() ? CompensationOrder.mark(plain) : plain;
            return database.map(key -> ArgumentRecord.extend(marked, DATABASE, key))
                    .orElse(marked);
        };
        List<@Nullable Object> recorded = methods.attempt().recordedOf(arguments);
        String encoded = extend.apply(generated.record(codec, recorded));
        Callable<BranchFence.Returned> work = () -> {
            try {
                Object result = call.proceed(methods.attempt().arguments(branch, recorded));
                return returned(result, complete(generated).map(extend).orElse(encoded));
            } catch (Throwable failure) {
                if (fence instanceof IntentFence) {
                    recordForCancel(
                            branch, () -> generated.complete(codec).text().map(extend), failure);
                }
                throw failure;
            }
        };
        BranchFence.Guard guard = methods.isCompensating()
                ? order.admit(branch, transaction.options().timeout().minus(transaction.remaining()))
                : BranchFence.Guard.NONE;
        Callable<BranchFence.Returned> attempt = () -> fence.attempt(
                new BranchFence.Attempt(branch, encoded, transaction::remaining, guard, isRetry),
                work,
                canceller(branch));
        BranchFence.Returned returned = claims == null ? attempt.call() : claims.runTry(branch, attempt);
        tried.isPrepared(branch, returned.arguments());
        return returned;
    }

    @Override
    public Vote prepare(BranchId branch) throws Exception {
        BranchStatus status = status(branch);
        if (status == BranchStatus.PREPARED || status == BranchStatus.COMMITTED) {
            return Vote.PREPARED;
        }
        rollback(branch);
        return Vote.ROLLBACK;
    }

    @Override
    public void commit(BranchId branch) throws Exception {
        requireMine(branch);
        fence.confirm(branch, text -> confirm(branch, text));
        tried.ended(branch);
    }

    @Override
    public void rollback(BranchId branch) throws Exception {
        rollback(branch, canceller(branch));
    }

    /** Rolls back a branch whose try was not found. If it has arrived since for another key, this fails, and the retry finds it. */
    void rollbackIn(String database, BranchId branch) throws Exception {
        BranchFence.Ending cancel = canceller(branch);
        rollback(branch, text -> {
            String recorded = ArgumentRecord.field(text, DATABASE).orElse(database);
            if (!Objects.equals(recorded, database)) {
                throw new CompensationDeferredException(
                        "The try of branch %s has just run in database '%s'".formatted(branch, recorded));
            }
            cancel.run(text);
        });
    }

    private void rollback(BranchId branch, BranchFence.Ending cancel) throws Exception {
        requireMine(branch);
        Optional<TriedHere.Tried> here = tried.find(branch);
        boolean isKnown = here.filter(TriedHere.Tried::isPrepared).isPresent();
        Callable<BranchId> rollback = () -> {
            if (methods.isCompensating()) {
                order.takeTurn(branch, isKnown);
                var unused = tried.takeArguments(branch); // the row is no longer TRIED, so the fence must read it
            }
            fence.cancel(branch, isKnown, cancel);
            return branch;
        };
        if (claims == null) {
            rollback.call();
        } else {
            claims.runRollback(branch, here.isPresent(), rollback);
        }
        tried.ended(branch);
    }

    @Override
    public BranchStatus status(BranchId branch) throws Exception {
        requireMine(branch);
        return steps.status(branch);
    }

    @Override
    public List<InDoubtBranch> inDoubt(int limit) throws Exception {
        return steps.scanPrimary(connection -> steps.rows().open(connection, name(), limit));
    }

    @Override
    public List<InDoubtBranch> inDoubt(String log, Optional<BranchId> after, int limit) throws Exception {
        return steps.scanPrimary(connection -> steps.rows().openOf(connection, name(), log, after, limit));
    }

    @Override
    public BranchesBelow below(TransactionId transaction, String branch) throws Exception {
        return steps.onPrimary(connection -> steps.rows().below(connection, transaction, branch, name()));
    }

    @Override
    public Object branchStore() {
        return steps.transactions();
    }

    @Override
    public boolean rollsBackInReverseOrder() {
        return methods.isCompensating();
    }

    @Override
    public Optional<ManualSettlement> manualSettlement() {
        return Optional.of(this);
    }

    @Override
    public boolean isOpen(BranchId branch) throws Exception {
        requireMine(branch);
        return steps.find(branch).filter(row -> !row.state().hasEnded()).isPresent();
    }

    @Override
    public Map<String, String> arguments(BranchId branch) throws Exception {
        requireMine(branch);
        return steps.find(branch)
                .map(row -> ArgumentRecord.flatten(
                        row.arguments(), methods.attempt().recordedNames()))
                .orElse(Map.of());
    }

    /** Uses the ordinary final states, so that instances of every version treat a later confirm or cancel as a duplicate. */
    @Override
    public boolean settle(BranchId branch, Decision decision, String note) throws Exception {
        requireMine(branch);
        boolean commit = decision == Decision.COMMIT;
        BranchRows rows = steps.rows();
        return steps.step(connection -> {
            BranchRow row = rows.findForStep(connection, branch).orElse(null);
            if (row == null || row.state().hasEnded() || (commit && row.state() != BranchState.TRIED)) {
                return false;
            }
            rows.move(connection, branch, row.state(), commit ? BranchState.CONFIRMED : BranchState.CANCELLED);
            ArgumentRecord.append(row.arguments(), "settled", note)
                    .ifPresent(text -> rows.replaceArguments(connection, branch, text));
            return true;
        });
    }

    /** Key of the database in which its try ran, if that was in this process. */
    Optional<String> database(BranchId branch) {
        return tried.find(branch).map(TriedHere.Tried::database);
    }

    /**
     * Returns the key of a try that is recorded in the table of this thread, which several keys can share. A rollback that overtakes the try
     * leaves a REFUSED row in every table.
     *
     * @param searched the key of this thread, for a row that has none
     */
    Optional<String> findTry(BranchId branch, String searched) throws Exception {
        return steps.find(branch)
                .filter(row -> row.state() != BranchState.REFUSED)
                .map(row -> ArgumentRecord.field(row.arguments(), DATABASE).orElse(searched));
    }

    private static ArgumentCodec codec(String name, List<JavaType> types, TccOptions options, Problems problems) {
        return new ArgumentCodec(name, types, options.argumentsLengthMax(), new ArgumentWarnings(name, problems));
    }

    /** Returns a record with the values that the try has generated; empty if there are none. */
    private Optional<String> complete(GeneratedArguments generated) {
        boolean isUndoable = fence instanceof LocalTxFence;
        if (isUndoable && (generated.arePossible() || results.isPresent())) {
            steps.transactions().flush();
        }
        GeneratedArguments.Completed completed = generated.complete(codec);
        if (methods.reliesOnArguments()) {
            // With INTENT, a rejection would call cancel without the lost value.
            completed.lost().forEach(isUndoable ? new ArgumentWarnings(name(), problems)::changed : this::warnOfChange);
            completed
                    .outdated()
                    .ifPresent(index ->
                            warnOfChange("'" + methods.attempt().recordedNames().get(index) + "'"));
        }
        return completed.text();
    }

    private void warnOfChange(String argument) {
        problems.report(TccProblem.TRY_CHANGES_ARGUMENT, name(), Printable.of(argument, PATH_LENGTH_MAX));
    }

    /** A failed try with INTENT is cancelled, and may have generated a value first. */
    private void recordForCancel(BranchId branch, Supplier<Optional<String>> record, Throwable failure) {
        try {
            Optional<String> text = record.get();
            if (text.isPresent()) {
                var unused = steps.once(connection -> steps.rows().replaceArguments(connection, branch, text.get()));
            }
        } catch (Exception e) {
            failure.addSuppressed(e);
        }
    }

    private BranchFence.Returned returned(@Nullable Object result, String arguments) {
        return new BranchFence.Returned(
                result,
                results.map(recorder -> recorder.addTo(arguments, result)).orElse(arguments));
    }

    private void confirm(BranchId branch, String text) throws Exception {
        BoundMethod confirm = methods.confirm();
        if (confirm != null) {
            invoke(confirm, branch, text);
        } else if (ArgumentRecord.field(text, CompensationOrder.FIELD).isEmpty()) {
            throw new IllegalStateException(
                    "Branch %s needs its @Confirm method, because it was recorded before its try became a compensating step"
                            .formatted(branch));
        }
    }

    private BranchFence.Ending canceller(BranchId branch) {
        BranchFence.Ending cancel = text -> invoke(methods.cancel(), branch, text);
        StepClaims exclusive = claims;
        return exclusive == null ? cancel : text -> exclusive.runCancel(branch, cancel);
    }

    private void invoke(BoundMethod method, BranchId branch, String text) throws Exception {
        List<@Nullable Object> arguments = new ArrayList<>(codec.decodeFor(branch, text));
        if (methods.takesResult(method)) {
            arguments.add(results.orElseThrow().readFrom(branch, text));
        }
        BoundMethod.invoke(method.method(), target.get(), method.arguments(branch, arguments));
    }

    private void requireMine(BranchId branch) {
        if (!branch.participant().equals(name())) {
            throw new IllegalArgumentException("Branch " + branch + " is not one of participant '" + name() + "'");
        }
    }
}
