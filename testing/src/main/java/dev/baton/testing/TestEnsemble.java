package dev.baton.testing;

import dev.baton.client.BatonClient;
import java.util.List;

/** A standalone server or an ensemble that a test runs against. */
public interface TestEnsemble extends AutoCloseable {
    /** Returns the connect string, which lists the {@code host:port} of every member and never changes. */
    String connectString();

    /** Returns all members, including stopped ones, ordered by id. */
    List<? extends TestMember> members();

    /**
     * Returns the member with the given id.
     *
     * @throws IllegalArgumentException if there is no such member; the message lists the valid ids
     */
    default TestMember member(int id) {
        return members().stream()
                .filter(member -> member.id() == id)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no member " + id + "; expected one of "
                        + members().stream().map(TestMember::id).toList()));
    }

    /**
     * Returns the current leader. A standalone server is its own leader.
     *
     * @throws IllegalStateException if there is currently no leader
     */
    TestMember leader();

    /**
     * Waits until a majority is serving clients under one leader, including every running, unpaused member that can
     * exchange messages with that leader.
     *
     * @throws IllegalStateException if that takes longer than one minute, or if the thread is interrupted
     */
    void awaitServing();

    /**
     * Expires a session, as if its session timeout had elapsed. The session can belong to any ZooKeeper client.
     *
     * @return whether the session existed
     */
    boolean expireSession(long sessionId);

    /**
     * Expires the current session of a client.
     *
     * @return whether the session existed
     */
    default boolean expireSession(BatonClient client) {
        return expireSession(client.sessionId());
    }

    /** Clears the faults of all members. Stopped members are not restarted. */
    void heal();

    /** Stops all servers and deletes their data. Idempotent. */
    @Override
    void close();
}
