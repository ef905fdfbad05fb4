/**
 * The encoding of messages between members, for the stream between leader and learner and for election connections. The
 * decoders check all lengths and values. They report every error as a
 * {@link dev.baton.wire.io.MalformedRecordException}. This package has no state and makes no decisions.
 *
 * @protocol quorum-wire.md#4-quorum-stream-quorumpacket
 */
@NullMarked
package dev.baton.server.zab.wire;

import org.jspecify.annotations.NullMarked;
