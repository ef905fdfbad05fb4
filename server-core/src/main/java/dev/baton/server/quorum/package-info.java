/**
 * The arithmetic of quorums: which sets of voters may decide. The values are immutable, and do not depend on a
 * protocol.
 *
 * <p>The protocol relies on three properties of every kind of quorum. Two quorums of one kind share a voter. A superset
 * of a quorum is a quorum. The empty set is no quorum.
 *
 * <p>A {@link dev.baton.server.quorum.JointQuorum} shares a voter with every quorum of both configurations. This makes
 * a change of the configuration safe.
 */
@NullMarked
package dev.baton.server.quorum;

import org.jspecify.annotations.NullMarked;
