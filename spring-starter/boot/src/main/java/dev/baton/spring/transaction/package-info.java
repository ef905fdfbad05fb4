/**
 * What keeps locks and puts consistent with Spring's transactions. {@link dev.baton.spring.transaction.CallKind} decides
 * whether a call runs, is deferred or is refused, and {@link dev.baton.spring.transaction.TransactionGuard} follows each
 * transaction from its beginning to its commit. Not part of the API.
 */
@NullMarked
package dev.baton.spring.transaction;

import org.jspecify.annotations.NullMarked;
