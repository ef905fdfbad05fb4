package dev.baton.recipes.internal.statemachine;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests and reports that an {@link EphemeralNodeMachine} issues. The driver sends the requests in order, and
 * never retries a write on its own. It passes each reply to the {@link EphemeralNodeMachine} only after the current
 * call to the state machine has returned.
 */
public interface NodeCommands {
    /** The reason why a znode is absent. */
    enum Absence {
        /** The client is disconnected. The znode still exists as long as the session is alive. */
        SUSPENDED,
        /** The session has expired. */
        SESSION_LOST,
        /** Another client has deleted the znode. */
        DELETED,
        /** Another session, or another recipe of this client, owns a znode at this path. It is left alone. */
        TAKEN,
        /** The server rejects the znode. The client retries periodically. */
        REFUSED,
        /** The client is closed. */
        CLIENT_CLOSED
    }

    /** Sets a persistent watch on a znode, which need not exist. */
    void watch(int ticket, String path);

    /**
     * Reads the data of a znode, which need not exist.
     *
     * @param sync whether the reply must include all earlier commits
     */
    void read(int ticket, String path, boolean sync);

    /** Lists the children of a znode, which need not exist. */
    void list(int ticket, String path, boolean sync);

    /** Creates an ephemeral znode and its missing parents. */
    void create(int ticket, String path, byte[] data);

    /**
     * Creates an ephemeral sequential znode and its missing parents.
     *
     * @param named receives the full path just before {@link EphemeralNodeMachine#done}
     */
    void createSequential(int ticket, String prefix, byte[] data, Consumer<String> named);

    /** Replaces the data of a znode if its version matches; -1 matches any version. */
    void write(int ticket, String path, byte[] data, int version);

    /** Deletes a znode if its version matches. */
    void delete(int ticket, String path, int version);

    /**
     * Atomically deletes a znode, if its version matches, and recreates it as an ephemeral znode.
     *
     * @param firstVersion the version that the new znode should have; it gets version 0 instead if the server rejects
     *     writes to it
     */
    void replace(int ticket, String path, byte[] data, int version, int firstVersion);

    /**
     * Schedules {@link EphemeralNodeMachine#backoffElapsed} after a backoff that grows with the attempt number,
     * counted from 1.
     */
    void pause(int ticket, int attempt);

    /**
     * Decides what to do with data that another client has written to the ephemeral znode. Edits are reported in order.
     *
     * @param own the data before the edit, written by this state machine or by the previous edit; null if the znode
     *     already existed at startup
     * @param found the current data
     * @return the data that the znode should have from now on: {@code found} to keep the edit, or null to overwrite it
     */
    byte @Nullable [] edited(byte @Nullable [] own, byte[] found);

    /** Reports the path of a sequential znode. Called once, before the znode is reported as present. */
    void named(String path);

    /** Reports that the znode exists, has the desired data and belongs to the current session. */
    void present(NodeSnapshot snapshot);

    /** Reports that the znode does not exist, or that the client cannot prove that it does. */
    void absent(Absence reason);

    /**
     * Reports, once per value, that the server refuses to store the desired data.
     *
     * @param kept the earlier data to which the state machine reverts; null if there is none, in which case it retries
     *     the rejected data periodically
     */
    void declined(byte[] data, byte @Nullable [] kept);

    /** Reports that the state machine has finished. This is the last call. */
    void finished();
}
