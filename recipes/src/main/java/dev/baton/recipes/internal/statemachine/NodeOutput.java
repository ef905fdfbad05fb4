package dev.baton.recipes.internal.statemachine;

/**
 * A command or a notice of a {@link NodeMachine}. Commands have a ticket, which the reply returns. The driver sends
 * commands in their order.
 */
public sealed interface NodeOutput {
    /** Returns the kind of this output. */
    Kind kind();

    /** The kinds of outputs. */
    enum Kind {
        WATCH,
        READ,
        CREATE,
        WRITE,
        PAUSE,
        NOTIFY,
        FINISHED
    }

    /** The part of a znode to read. */
    enum Form {
        DATA,
        CHILDREN
    }

    /** Sets a persistent watch on the znode, which need not exist. The reply is {@link NodeInput.Watching}. */
    record Watch(int ticket) implements NodeOutput {
        @Override
        public Kind kind() {
            return Kind.WATCH;
        }
    }

    /**
     * Reads the znode. The reply is {@link NodeInput.Seen}, with {@link NodeSnapshot#MISSING} if there is no znode.
     *
     * @param confirmed whether the reply must include all earlier commits, so that the driver sends a sync first
     */
    record Read(int ticket, Form form, boolean confirmed) implements NodeOutput {
        @Override
        public Kind kind() {
            return Kind.READ;
        }
    }

    /** Creates the znode, and its parents if they do not exist. The driver must not repeat this without a command. */
    record Create(int ticket, byte[] data) implements NodeOutput {
        @Override
        public Kind kind() {
            return Kind.CREATE;
        }
    }

    /** Replaces the data of the znode if it has this version; -1 stands for any version. */
    record Write(int ticket, byte[] data, int version) implements NodeOutput {
        @Override
        public Kind kind() {
            return Kind.WRITE;
        }
    }

    /**
     * Asks for {@link NodeInput.PauseOver} after a pause that grows with each attempt, counted from 1.
     *
     * @param contention whether another client was faster: then the pause is a random time of a few writes and does not
     *     depend on the attempt
     */
    record Pause(int ticket, int attempt, boolean contention) implements NodeOutput {
        /** Returns a pause after another client was faster. */
        static Pause forOthers(int ticket) {
            return new Pause(ticket, 1, true);
        }

        @Override
        public Kind kind() {
            return Kind.PAUSE;
        }
    }

    /** Reports a notice to the recipe. */
    record Notify(NodeNotice notice) implements NodeOutput {
        @Override
        public Kind kind() {
            return Kind.NOTIFY;
        }
    }

    /** Ends the machine. No output follows. */
    record Finished() implements NodeOutput {
        @Override
        public Kind kind() {
            return Kind.FINISHED;
        }
    }
}
