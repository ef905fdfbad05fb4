package dev.baton.testing;

import java.time.Duration;

/**
 * One server of a {@link TestEnsemble}. It keeps its address and data across restarts.
 *
 * <p>The methods from {@link #pause} to {@link #replaceImage} inject faults. They throw a
 * {@link FaultNotSupportedException} if this kind of server does not support the fault. {@link #heal} clears all
 * network and disk faults and resumes a paused server.
 */
public interface TestMember {
    /** Returns the member's id, starting at 1. */
    int id();

    /** Returns a connect string that contains only this member. It never changes. */
    String connectString();

    /** Returns whether the server is running. */
    boolean isRunning();

    /**
     * Shuts the server down gracefully, like SIGTERM, and waits until it has stopped. Sessions survive a restart. Has
     * no effect on a stopped server.
     */
    void stop();

    /**
     * Kills the server, like {@code kill -9}, and waits until it has stopped. Its connections are dropped, and it
     * writes nothing more. Has no effect on a stopped server.
     */
    void kill();

    /**
     * Starts the server with its existing address and data, and waits until it is serving clients. A running server is
     * stopped first.
     */
    void restart();

    /** Freezes the server, like {@code kill -STOP}, until {@link #resume} is called. Its connections stay open. */
    default void pause() {
        throw FaultNotSupportedException.of("pause", this);
    }

    /** Resumes a paused server. */
    default void resume() {
        throw FaultNotSupportedException.of("resume", this);
    }

    /** Partitions this member from all other members, in both directions. Clients can still reach it. */
    default void isolateFromMembers() {
        throw FaultNotSupportedException.of("isolateFromMembers", this);
    }

    /**
     * Cuts this member off from its clients. The other members can still reach it. Depending on the backend, clients
     * notice either immediately or after a timeout.
     */
    default void isolateFromClients() {
        throw FaultNotSupportedException.of("isolateFromClients", this);
    }

    /** Drops the messages that this member sends to another one. Messages in the opposite direction still arrive. */
    default void dropMessagesTo(TestMember other) {
        throw FaultNotSupportedException.of("dropMessagesTo", this);
    }

    /** Delays the messages between this member and the others, in both directions. */
    default void delayMessages(Duration delay) {
        throw FaultNotSupportedException.of("delayMessages", this);
    }

    /** Fills this member's disk. The next write fails, and the server then shuts down. */
    default void fillDisk() {
        throw FaultNotSupportedException.of("fillDisk", this);
    }

    /** Blocks all writes and syncs on this member's disk. Reads may still succeed. */
    default void hangDisk() {
        throw FaultNotSupportedException.of("hangDisk", this);
    }

    /**
     * Overwrites some bytes in the middle of the newest transaction log file. A Baton server then refuses to start
     * until {@link #deleteData} is called, because the log may contain acknowledged transactions.
     *
     * @throws IllegalStateException if the server is running
     */
    default void corruptNewestLogFile() {
        throw FaultNotSupportedException.of("corruptNewestLogFile", this);
    }

    /**
     * Deletes this member's data, as if its disk had been replaced.
     *
     * @throws IllegalStateException if the server is running
     */
    default void deleteData() {
        throw FaultNotSupportedException.of("deleteData", this);
    }

    /**
     * Shuts the server down gracefully and starts it from a different image with the same data, as in an upgrade.
     *
     * @param image the image name, for example {@code zookeeper:3.9.5}
     */
    default void replaceImage(String image) {
        throw FaultNotSupportedException.of("replaceImage", this);
    }

    /** Clears this member's network and disk faults, and resumes it if it is paused. */
    void heal();

    /** Returns what the server has logged since its first start. */
    String log();
}
