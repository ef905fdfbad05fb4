/** Measures how much a backup slows the writes of clients. */
@NullMarked
package dev.baton.benchmarks.backup;

import org.jspecify.annotations.NullMarked;
