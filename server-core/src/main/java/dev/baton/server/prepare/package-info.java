/**
 * Turns requests into transactions. Each request is validated against the state that the tree will have once all
 * outstanding proposals are applied. The result is either an error transaction or a fully resolved transaction, which
 * every member can apply without further checks.
 *
 * <p>{@link dev.baton.server.prepare.PendingChanges} represents that future state as an overlay on the tree.
 * {@link dev.baton.server.prepare.TxnPreparer} runs the checks in the order given in {@code client-wire.md} section 7.
 */
@NullMarked
package dev.baton.server.prepare;

import org.jspecify.annotations.NullMarked;
