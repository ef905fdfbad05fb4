package dev.baton.server.driver;

import dev.baton.server.auth.RemoteClient;
import dev.baton.server.statemachine.ClientChannel;
import dev.baton.server.statemachine.CloseReason;

/** A client's connection. All methods are called on the event loop. */
public abstract class LoopClientChannel extends ClientChannel {
    protected LoopClientChannel(long id, RemoteClient peer) {
        super(id, peer);
    }

    /** Sends as much of {@link #out()} as the connection accepts, and removes the sent bytes from it. */
    protected abstract void flush();

    /** Stops reading requests. */
    protected abstract void pause();

    /** Resumes reading requests. */
    protected abstract void resume();

    /**
     * Closes the connection.
     *
     * @param afterFlush whether the connection first sends the content of {@link #out()}
     */
    protected abstract void end(boolean afterFlush, CloseReason reason);
}
