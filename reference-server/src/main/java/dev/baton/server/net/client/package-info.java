/**
 * Serves the client port: sockets, frames, four-letter words, and the limits for misbehaving clients. This package
 * splits and decodes requests. It does not use sessions or znodes. Everything runs on the event loop that also runs the
 * state machine.
 *
 * <p>The server copies received bytes once, from the socket's buffer into an array, and decodes them there. Buffers
 * grow with the received bytes, never with an announced length. After malformed data the server closes the connection
 * without a reply. It counts these connections by reason and logs each reason at most once a second.
 */
@NullMarked
package dev.baton.server.net.client;

import org.jspecify.annotations.NullMarked;
