/**
 * The leader's decisions during the broadcast phase. {@link dev.baton.server.zab.broadcast.AckTracker} finds the
 * proposals that a quorum has acknowledged. {@link dev.baton.server.zab.broadcast.PingRounds} confirms that this member
 * was still the leader after a request arrived.
 */
@NullMarked
package dev.baton.server.zab.broadcast;

import org.jspecify.annotations.NullMarked;
