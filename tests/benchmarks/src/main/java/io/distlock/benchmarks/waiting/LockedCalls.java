package io.distlock.benchmarks.waiting;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.ObjIntConsumer;

/**
 * Compares the calling thread's CPU time and allocation in a transaction with few locked calls, and in one with ten times as many.
 *
 * @param transaction makes the given number of calls
 * @param arguments further settings of the order service
 */
record LockedCalls(int few, ObjIntConsumer<Orders.Caller> transaction, List<String> arguments)
        implements Callable<Result> {

    private static final int FACTOR = 10;
    private static final int WARM_UP_CALLS = 5_000;
    private static final double RATIO_MAX = 15;

    private record Cost(double seconds, double megabytes) {}

    LockedCalls(int few, ObjIntConsumer<Orders.Caller> transaction) {
        this(few, transaction, List.of());
    }

    @Override
    public Result call() {
        try (Shop shop = new Shop(Shop.DEFAULT_POOL_SIZE)) {
            List<String> all = new ArrayList<>(arguments);
            all.add("--distlock.txn.timeout=10m"); // so that a miss has figures
            all.add("--distlock.txn.recovery.patience=20m");
            Orders.Caller caller = shop.startOrders(shop.stockPort(), all).getBean(Orders.Caller.class);
            var unused = cost(caller, few, WARM_UP_CALLS / few);
            Cost before = cost(caller, few, FACTOR / 2);
            Cost many = cost(caller, FACTOR * few, 1);
            Cost after = cost(caller, few, FACTOR / 2);
            double cpuRatio = FACTOR * many.seconds() / (before.seconds() + after.seconds());
            double allocationRatio = FACTOR * many.megabytes() / (before.megabytes() + after.megabytes());
            return Result.of(
                    cpuRatio <= RATIO_MAX && allocationRatio <= RATIO_MAX,
                    "%.1f times the CPU time (%.2f s), %.1f times the allocation (%.0f MB)",
                    cpuRatio,
                    many.seconds(),
                    allocationRatio,
                    many.megabytes());
        }
    }

    private Cost cost(Orders.Caller caller, int calls, int transactions) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long nanos = threads.getCurrentThreadCpuTime();
        long bytes = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < transactions; i++) {
            transaction.accept(caller, calls);
        }
        return new Cost(
                (threads.getCurrentThreadCpuTime() - nanos) / 1e9,
                (threads.getCurrentThreadAllocatedBytes() - bytes) / 1e6);
    }
}
