/**
 * Watches: which connection watches which path, and which events it receives. Watches belong to connections, not to
 * sessions. The tree reports its changes through {@link dev.baton.server.tree.TreeListener}.
 *
 * <p>{@code WatchTable} stores registrations compactly, but has no watch semantics.
 * {@link dev.baton.server.watch.WatchManager} implements the rules of {@code client-wire.md} section 9.
 */
@NullMarked
package dev.baton.server.watch;

import org.jspecify.annotations.NullMarked;
