/**
 * Quorum arithmetic: which sets of voters may make a decision. The types are immutable and independent of any protocol.
 *
 * <p>The protocol relies on three properties of every quorum system: any two quorums share a voter, a superset of a
 * quorum is a quorum, and the empty set is not a quorum.
 *
 * <p>A {@link dev.baton.server.quorum.JointQuorum} shares a voter with every quorum of both configurations, which is
 * what makes reconfiguration safe.
 */
@NullMarked
package dev.baton.server.quorum;

import org.jspecify.annotations.NullMarked;
