package dev.baton.server.stats;

/**
 * The time that writes from this server's clients have spent in each stage since startup, in microseconds. The
 * stages add up to the time from the arrival of a write to its reply.
 *
 * @param queue the time until the write was proposed or forwarded to the leader
 * @param leader the further time until the transaction was in this member's log; about 0 on the leader
 * @param log the further time until it was on this member's disk
 * @param quorum the further time until a quorum had it and this member applied it
 */
public record StageTimes(Summary queue, Summary leader, Summary log, Summary quorum) {}
