/**
 * The deterministic core of the client. {@link dev.baton.client.session.SessionMachine} takes one input at a time and
 * appends outputs to an {@link dev.baton.client.session.SessionOutbox}. It has no thread, clock, socket or random
 * source, and nothing in this package blocks. The driver executes the outputs and supplies the time.
 *
 * <p>This package is not an API and can change at any time.
 */
@NullMarked
package dev.baton.client.session;

import org.jspecify.annotations.NullMarked;
