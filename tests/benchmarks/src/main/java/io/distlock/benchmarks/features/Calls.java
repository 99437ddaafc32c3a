package io.distlock.benchmarks.features;

import io.distlock.benchmarks.lock.LockClient;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.benchmarks.measure.Reading;
import io.distlock.benchmarks.measure.Throughput;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** Repeats a call on several threads, and checks the result of all turns when it is closed. Confined to one thread. */
final class Calls implements Measurement {

    /** One operation of the thread with this number. */
    interface Call {

        void once(int thread) throws Exception;
    }

    private final Throughput throughput;
    private final LongConsumer check;
    private long count;

    /** Creates calls whose check is given their number. */
    Calls(int threads, Call call, LongConsumer check) {
        this.throughput = new Throughput(1, threads, (client, thread) -> call.once(thread));
        this.check = check;
    }

    /** Runs sections under a lock with a key for each thread, and checks that each call ran its section. */
    static Calls onOwnKeys(int threads, LockClient locks) {
        List<String> keys =
                IntStream.range(0, threads).mapToObj(i -> "own-" + i).toList();
        Section section = new Section(threads);
        return new Calls(threads, thread -> locks.run(keys.get(thread), section), section::expectRuns);
    }

    /** Runs sections under one key, and also checks that no more than so many overlapped. */
    static Calls onOneKey(int threads, int holdersMax, LockClient locks) {
        Section section = new Section(holdersMax);
        return new Calls(threads, thread -> locks.run("shared", section), section::expectRuns);
    }

    static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("Expected %s, but the result is %s".formatted(expected, actual));
        }
    }

    @Override
    public Reading take(Duration length) throws Exception {
        Reading reading = throughput.take(length);
        count += reading.turns();
        return reading;
    }

    @Override
    public void close() {
        check.accept(count);
    }

    /** Counts its runs, and fails if too many threads are inside. Thread-safe. */
    private static final class Section implements Runnable {

        private final int holdersMax;
        private final AtomicInteger holders = new AtomicInteger();
        private final LongAdder runs = new LongAdder();

        Section(int holdersMax) {
            this.holdersMax = holdersMax;
        }

        @Override
        public void run() {
            if (holders.incrementAndGet() > holdersMax) {
                throw new IllegalStateException("More than %d holders".formatted(holdersMax));
            }
            runs.increment();
            holders.decrementAndGet();
        }

        void expectRuns(long calls) {
            expect(calls, runs.sum());
        }
    }
}
