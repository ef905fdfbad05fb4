/** Counts what an application notices while the members of its ensemble are restarted. */
@NullMarked
package dev.baton.benchmarks.restarts;

import org.jspecify.annotations.NullMarked;
