/**
 * Local caches of a part of the data tree, and a stream of its changes.
 *
 * <ul>
 *   <li>{@link dev.baton.client.cache.TreeCache} keeps a whole subtree in memory.
 *   <li>{@link dev.baton.client.cache.NearCache} keeps the znodes that have been read, up to a size limit.
 *   <li>{@link dev.baton.client.cache.WatchStream} reports every change to a subtree, and signals any gaps.
 * </ul>
 *
 * <p>Each uses a single recursive watch on its root. A cache never goes back to an older state of a znode, unless the
 * ensemble itself is restored or rebuilt. {@code freshness()} indicates how up to date it is. Znodes that the client is
 * not permitted to read are omitted.
 */
@NullMarked
package dev.baton.client.cache;

import org.jspecify.annotations.NullMarked;
