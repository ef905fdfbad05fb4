package dev.baton.recipes.internal.statemachine;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests and reports of an {@link EphemeralNodeMachine}. The driver sends the requests in their order, and never
 * repeats a write by itself. It passes each reply to {@link EphemeralNodeMachine} after the present call of the machine has
 * returned.
 */
public interface NodeCommands {
    /** The reason why a znode is absent. */
    enum Absence {
        /** There is no connection. The znode exists while the session lives. */
        SUSPENDED,
        /** The session has ended. */
        SESSION_LOST,
        /** Another client has deleted the znode. */
        DELETED,
        /** Another session owns a znode at this path. The machine leaves it alone. */
        TAKEN,
        /** The server refuses the znode. The machine tries again from time to time. */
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

    /** Does the same for the children of a znode. */
    void list(int ticket, String path, boolean sync);

    /** Creates an ephemeral znode and its missing parents. */
    void create(int ticket, String path, byte[] data);

    /**
     * Does the same for a znode whose name ends in a number from the server.
     *
     * @param named receives the whole path right before {@link EphemeralNodeMachine#done}
     */
    void createSequential(int ticket, String prefix, byte[] data, Consumer<String> named);

    /** Replaces the data of a znode if it has this version; -1 stands for any version. */
    void write(int ticket, String path, byte[] data, int version);

    /** Deletes a znode if it has this version. */
    void delete(int ticket, String path, int version);

    /** Deletes a znode if it has this version, and creates it as an ephemeral znode, in one transaction. */
    void replace(int ticket, String path, byte[] data, int version);

    /** Asks for {@link EphemeralNodeMachine#pauseOver} after a pause that grows with each attempt, counted from 1. */
    void pause(int ticket, int attempt);

    /**
     * Decides about data that another client has written into an ephemeral znode. The machine asks about the edits in
     * their order.
     *
     * @param own the data before the edit, from this machine or from the previous edit; null if the machine found the
     *     znode at its start
     * @param found the present data
     * @return the data that the znode must have from now on: {@code found} to keep the edit; null to overwrite it
     */
    byte @Nullable [] edited(byte @Nullable [] own, byte[] found);

    /** Reports the path of a sequential znode, once, before the znode is present. */
    void named(String path);

    /** Reports that the znode exists, has the wanted data and belongs to the present session. */
    void present(NodeSnapshot snapshot);

    /** Reports that the znode does not exist, or that the machine cannot prove that it does. */
    void absent(Absence reason);

    /**
     * Reports, once for each data, that the server refuses to store the wanted data.
     *
     * @param kept the earlier data that the machine wants again; null if there are none. Then the machine tries the
     *     refused data again from time to time
     */
    void declined(byte[] data, byte @Nullable [] kept);

    /** Reports the end of the machine. No call follows. */
    void finished();
}
