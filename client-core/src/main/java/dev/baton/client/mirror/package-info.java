/**
 * The state machine behind watch streams and tree caches. {@link dev.baton.client.mirror.TreeMirror} keeps a copy of a
 * subtree up to date with one recursive watch, by reading each znode for which it receives an event. After a
 * disconnection, it compares the subtree with the server's and reports the differences.
 *
 * <p>This package is internal and can change at any time. It has no threads, clocks or I/O. The driver is in
 * {@code client.internal.mirror}.
 */
@NullMarked
package dev.baton.client.mirror;

import org.jspecify.annotations.NullMarked;
