/**
 * Connects the members of an ensemble. All members connect to each other's election port, and learners connect to the
 * leader's quorum port. This package handles the sockets and the framing, and decides which member opens a connection
 * and when it retries. The state machine decides what the members send.
 *
 * <p>Almost everything runs on the state machine's event loop. Only host name lookups and log reads for learners run on
 * other threads, because they can block.
 *
 * <p>{@link dev.baton.server.net.peer.PeerNetwork} is the entry point. The state machine sees at most one connection on
 * each port to a peer. When a {@link dev.baton.server.net.peer.PeerConnection} is replaced, or closed by a command, the
 * state machine receives no further events from it.
 *
 * <p>An accepted connection is anonymous until its first message contains a member's server ID. Until then it can use a
 * few kilobytes of memory for a few seconds. Buffers grow with the received bytes, never with an announced length. A
 * peer that sends malformed data, stalls or disappears costs one connection and one counted log line.
 */
@NullMarked
package dev.baton.server.net.peer;

import org.jspecify.annotations.NullMarked;
