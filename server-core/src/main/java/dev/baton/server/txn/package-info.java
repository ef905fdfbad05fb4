/**
 * Transactions in the form in which a leader proposes them and all members log and apply them. A transaction contains
 * all results of its preparation: versions, sequence names, times and owners. Applying it needs only the tree.
 *
 * <p>This package implements the format in {@code storage.md} section 3. It knows nothing about the tree or files.
 *
 * <ul>
 *   <li>{@link dev.baton.server.txn.TxnEntry} is the entry of a log record.
 *   <li>{@link dev.baton.server.txn.TxnType} is the table of types.
 *   <li>{@link dev.baton.server.txn.Txn} is the sealed interface of all bodies.
 * </ul>
 *
 * <p>To add a type, add its record here, a line in {@code TxnType}, and a {@link dev.baton.server.txn.Txn.Kind}. The
 * compiler then lists the switches that need a new case.
 */
@NullMarked
package dev.baton.server.txn;

import org.jspecify.annotations.NullMarked;
