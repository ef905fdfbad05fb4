package dev.baton.recipes.internal.statemachine;

import org.jspecify.annotations.Nullable;

/**
 * The events of a machine that keeps a znode. The driver calls one method at a time, and none after
 * {@link NodeCommands#finished}.
 *
 * <p>Each command gets exactly one reply, with the ticket of the command. A reply after {@link #changed} includes at
 * least that change.
 */
public interface NodeEvents extends SessionEvents {
    /** Reports that the watch is set, for as long as the session lives. */
    void watching(int ticket);

    /** Reports that the znode may have changed. The driver can call this method any number of times. */
    void changed();

    /** Reports the reply to a read or a list. */
    void seen(int ticket, NodeSnapshot snapshot);

    /** Reports the znode after a command has changed it, without its data. */
    void done(int ticket, NodeSnapshot snapshot);

    /** Reports that a command has failed. */
    void failed(int ticket, NodeFailure failure);

    /** Reports the end of a pause. */
    void pauseOver(int ticket);

    /** Sets the data that the caller wants the znode to have. */
    void setData(byte[] data);

    /**
     * Stops to keep the znode.
     *
     * @param finalData the data that watchers should see right before a deletion; null for none
     */
    void stop(byte @Nullable [] finalData);
}
