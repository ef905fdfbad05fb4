package dev.baton.server.admin.contract;

/**
 * The answer to {@code move_leader}.
 *
 * @param millis the time from the request until the member that was asked served clients again
 */
public record LeaderMove(long from, long leader, long millis) {}
