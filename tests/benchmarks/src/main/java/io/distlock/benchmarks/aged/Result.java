package io.distlock.benchmarks.aged;

/** The figures of one case, on an empty and on an aged store. */
record Result(String empty, String aged, boolean meetsTarget) {}
