/** Measures how the costs of Baton's server grow with sessions, watches, znodes and observers. */
@NullMarked
package dev.baton.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
