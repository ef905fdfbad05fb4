/**
 * Fast leader election. Members without a leader agree on one, and the others answer their votes. An election only
 * picks a candidate: the promises made during discovery are what keep the data safe, so a wrong choice only costs time.
 *
 * <p>These classes do no I/O. They take notifications and the current time, and produce notifications and an
 * {@link dev.baton.server.zab.election.ElectionResult}.
 */
@NullMarked
package dev.baton.server.zab.election;

import org.jspecify.annotations.NullMarked;
