package dev.baton.server.zab;

import dev.baton.server.zab.sync.SyncPlan;
import org.jspecify.annotations.Nullable;

/**
 * The state of a connected learner, as the leader shows it to operators.
 *
 * @param observer whether the learner connected as an observer, and so acknowledges no proposals
 * @param serving whether the leader has brought the learner up to date
 * @param silentNanos the age of the oldest unanswered ping, or 0 if there is none
 * @param lagCount the number of transactions that the learner has not acknowledged; for an observer, those not yet sent
 * @param lagNanos how long an acknowledgment has been outstanding, or 0 if none is
 * @param missingCount the number of transactions that the learner was missing when it connected
 * @param sync how the leader sent them, or null if it has not decided yet
 * @param syncNanos the time from connecting to serving, or 0 if the learner is not serving yet
 * @param servedNanos how long the learner has been serving, or 0 if it is not
 */
public record LearnerStatus(
        long id,
        boolean observer,
        boolean serving,
        long silentNanos,
        long lagCount,
        long lagNanos,
        long missingCount,
        SyncPlan.@Nullable Action sync,
        long syncNanos,
        long servedNanos) {}
