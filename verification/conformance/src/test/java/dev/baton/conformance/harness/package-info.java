/**
 * The common tools of the suites. They run servers in processes, adapt both client libraries to one interface, send raw
 * frames and break connections.
 *
 * <p>This package uses both products and no tests. Its methods never sleep for a fixed time: they wait for a condition,
 * with a generous limit.
 */
@NullMarked
package dev.baton.conformance.harness;

import org.jspecify.annotations.NullMarked;
