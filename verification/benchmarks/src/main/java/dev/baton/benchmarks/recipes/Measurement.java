package dev.baton.benchmarks.recipes;

/**
 * The result of one measurement window.
 *
 * @param value value in the unit of the benchmark
 * @param operations total number of operations, including those before and after the window
 */
record Measurement(double value, long operations) {}
