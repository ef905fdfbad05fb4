package dev.baton.benchmarks.recipes;

/**
 * The result of one measurement window.
 *
 * @param value the measured value, in the benchmark's unit
 * @param operations the total number of operations, including those before and after the window
 */
record Measurement(double value, long operations) {}
