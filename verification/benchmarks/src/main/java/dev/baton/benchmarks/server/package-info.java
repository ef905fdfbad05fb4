/**
 * Starts the servers under test, each in a separate process, with the same configuration and the same JVM options. It
 * also reads their CPU time, written bytes and live heap from the operating system and the JVM.
 */
@NullMarked
package dev.baton.benchmarks.server;

import org.jspecify.annotations.NullMarked;
