/**
 * The data tree: znodes, ACLs, sessions and all statistics derived from them. The tree has a single owner. It applies
 * transactions in zxid order and never fails, because requests have already been validated when they were prepared.
 *
 * <ul>
 *   <li>{@link dev.baton.server.tree.DataTree} finds znodes and applies transactions.
 *   <li>{@link dev.baton.server.tree.Znode} is one node of the tree.
 *   <li>{@link dev.baton.server.tree.TreeListener} receives the changes, and is how watches are triggered.
 *   <li>{@link dev.baton.server.tree.TreeSnapshotter} and {@link dev.baton.server.tree.TreeLoader} write and read the
 *       body of a snapshot ({@code storage.md} section 5.1).
 *   <li>{@link dev.baton.server.tree.AclTable}, {@link dev.baton.server.tree.SessionTable},
 *       {@link dev.baton.server.tree.Quotas} and {@link dev.baton.server.tree.ZnodeDigest} are parts of the tree.
 * </ul>
 *
 * <p>This package must not depend on connections, watches, requests, files or consensus.
 */
@NullMarked
package dev.baton.server.tree;

import org.jspecify.annotations.NullMarked;
