/**
 * The client's exceptions. All of them extend the unchecked {@link dev.baton.client.error.BatonException} and tell you
 * what happened, whether the request may have changed data, and whether it can be retried.
 *
 * <p>An invalid argument, such as a malformed path, causes an {@link java.lang.IllegalArgumentException} instead.
 */
@NullMarked
package dev.baton.client.error;

import org.jspecify.annotations.NullMarked;
