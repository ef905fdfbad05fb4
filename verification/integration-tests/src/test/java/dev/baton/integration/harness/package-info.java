/**
 * Adapts both client libraries to one interface, sends raw frames and runs command lines. The servers come from
 * {@link dev.baton.testing.harness}.
 *
 * <p>This package depends on both products, but on no test classes. Its methods never sleep for a fixed time: they wait
 * for a condition, with a generous limit.
 */
@NullMarked
package dev.baton.integration.harness;

import org.jspecify.annotations.NullMarked;
