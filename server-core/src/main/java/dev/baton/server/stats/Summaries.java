package dev.baton.server.stats;

import dev.baton.data.WatchEventType;
import java.util.Map;

/**
 * Summaries of request and snapshot durations.
 *
 * @param read the time from the arrival of a read to its reply
 * @param update the time from the arrival of a write to its reply, for clients of this server
 * @param propagation the time from when a transaction is proposed until this server applies it, by the two servers'
 *     wall clocks
 * @param commitPropagation like {@code propagation}, but recorded only on a learner
 * @param quorumAck the time from when this leader proposes a transaction until it commits
 * @param snapshot the time from the start of a snapshot until it is published
 * @param watchers the number of watchers notified per event, by event type
 */
public record Summaries(
        Summary read,
        Summary update,
        Summary propagation,
        Summary commitPropagation,
        Summary quorumAck,
        Summary snapshot,
        Map<WatchEventType, Summary> watchers) {}
