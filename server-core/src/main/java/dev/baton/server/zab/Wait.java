package dev.baton.server.zab;

import java.util.SortedSet;

/**
 * Describes why a member is deliberately not serving yet: to protect data, or because a transfer is in progress.
 *
 * @param members the other members that it is waiting for, or that it refuses to join
 * @param text one line that tells the operator whom the member is waiting for, for how long, and how to end the wait.
 *     The first sentence has no subject, so that the caller can prefix the member's name
 */
public record Wait(SortedSet<Long> members, String text) {}
