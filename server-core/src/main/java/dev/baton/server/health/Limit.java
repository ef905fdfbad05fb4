package dev.baton.server.health;

import java.util.Locale;

/**
 * A limit at which a server refuses work. Each limit has two {@linkplain Condition conditions}, one for being near it
 * and one for having reached it. The order of the constants is part of the quorum protocol.
 */
public enum Limit {
    ZNODE_MEMORY(
            true,
            "memory for znodes",
            "writes that add data fail",
            "Delete znodes ('baton du /' shows the largest subtrees), or increase the heap of all members."),
    SESSIONS(
            true,
            "sessions",
            "new sessions are refused",
            "Find the client that leaks them with 'baton sessions --by host', or increase the heap of all members."),
    CONNECTIONS(
            true,
            "connections",
            "new connections are refused",
            "Find the client that leaks them with 'baton sessions --by host', or raise maxCnxns."),
    FILE_DESCRIPTORS(
            true,
            "file descriptors",
            "new connections are refused",
            "Find the client that leaks connections with 'baton sessions --by host', or raise the open file limit."),
    CONNECTIONS_PER_ADDRESS(
            false,
            "connections from one address",
            "new connections from it are refused",
            "Find the address with 'baton sessions --by host', or raise maxClientCnxns."),
    TLS_HANDSHAKES(
            false,
            "simultaneous TLS handshakes",
            "some connections are refused",
            "Make the clients reconnect less often, or raise netty.server.outstandingHandshake.limit."),
    WATCH_MEMORY(
            false,
            "memory for watches",
            "the client with the most watches is disconnected",
            "Use fewer watches, or increase the heap."),
    EPHEMERALS_PER_SESSION(
            false,
            "ephemeral znodes in one session",
            "that session cannot create more",
            "Use more sessions, or increase the heap of all members."),
    REPLY_MEMORY(
            false,
            "memory for replies",
            "large reads fail, or slow readers are disconnected",
            "The member's log names the client, in the lines 'client limit reached'."),
    REQUEST_SIZE(
            false,
            "request size",
            "oversized requests are refused",
            "The member's log names the client. Split the request, or raise jute.maxbuffer on all members."),
    QUOTA(
            false,
            "data under a hard quota",
            "writes to its subtree fail",
            "The member's log names the subtree. Delete znodes there, or raise the quota with 'baton setquota'.");

    /** The percentage of a limit beyond which an operator should act. */
    public static final int NEAR_PERCENT = 75;

    /** Whether reaching the limit affects all clients, and not only those that use too much. */
    final boolean affectsAll;

    // Parts of the verdict's sentences.
    final String subject;
    final String effect;
    final String remedy;

    Limit(boolean affectsAll, String subject, String effect, String remedy) {
        this.affectsAll = affectsAll;
        this.subject = subject;
        this.effect = effect;
        this.remedy = remedy;
    }

    /** Returns the name used in API responses and metrics, for example {@code znode-memory}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
