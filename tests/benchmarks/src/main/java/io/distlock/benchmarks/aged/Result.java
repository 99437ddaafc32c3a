package io.distlock.benchmarks.aged;

/**
 * The figures of one case, on an empty and on an aged store.
 *
 * @param isAcceptable whether the run passes, which a case with a known miss does within a wider limit
 */
record Result(String empty, String aged, boolean meetsTarget, boolean isAcceptable) {

    Result(String empty, String aged, boolean meetsTarget) {
        this(empty, aged, meetsTarget, meetsTarget);
    }
}
