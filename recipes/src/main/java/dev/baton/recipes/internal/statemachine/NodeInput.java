package dev.baton.recipes.internal.statemachine;

/** An input of a {@link NodeMachine}. Replies have the ticket of their command. Each command gets exactly one reply. */
public sealed interface NodeInput {
    /** Returns the kind of this input. */
    Kind kind();

    /** The kinds of inputs. */
    enum Kind {
        START,
        SESSION_UP,
        SESSION_DOWN,
        SESSION_LOST,
        CLIENT_CLOSED,
        WATCHING,
        CHANGED,
        SEEN,
        DONE,
        FAILED,
        PAUSE_OVER,
        STOP
    }

    /** The first input. If the session was connected before, {@link SessionUp} can come first. */
    record Start() implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.START;
        }
    }

    /** The session is connected to a server that accepts writes. It is a new session or the former one. */
    record SessionUp(long sessionId) implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.SESSION_UP;
        }
    }

    /** The session is not connected to a server that accepts writes. */
    record SessionDown() implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.SESSION_DOWN;
        }
    }

    /** The session has ended, with its ephemeral znodes and watches. */
    record SessionLost(long sessionId) implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.SESSION_LOST;
        }
    }

    /** The client is closed, and no further session will follow. */
    record ClientClosed() implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.CLIENT_CLOSED;
        }
    }

    /** The watch on the znode is set while the session lives. */
    record Watching(int ticket) implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.WATCHING;
        }
    }

    /** The znode may have changed. The driver can give this input any number of times. */
    record Changed() implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.CHANGED;
        }
    }

    /** The reply to {@link NodeOutput.Read}. */
    record Seen(int ticket, NodeSnapshot snapshot) implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.SEEN;
        }
    }

    /**
     * The reply to a command that has changed the znode. The snapshot shows it after the change; it is
     * {@link NodeSnapshot#MISSING} after a deletion.
     */
    record Done(int ticket, NodeSnapshot snapshot) implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.DONE;
        }
    }

    /** A command failed. */
    record Failed(int ticket, NodeFailure failure) implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.FAILED;
        }
    }

    /** A pause has ended. */
    record PauseOver(int ticket) implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.PAUSE_OVER;
        }
    }

    /** The caller wants the machine to stop. */
    record Stop() implements NodeInput {
        @Override
        public Kind kind() {
            return Kind.STOP;
        }
    }
}
