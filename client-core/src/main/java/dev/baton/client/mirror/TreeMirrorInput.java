package dev.baton.client.mirror;

import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An input that the driver gives to a {@link TreeMirror}, in the order of the client's callbacks. */
public sealed interface TreeMirrorInput {
    /** Returns the type of the input. */
    Kind kind();

    /** The types of input. */
    enum Kind {
        UP,
        DOWN,
        WATCHING,
        EVENT,
        ANSWER,
        RESUME
    }

    /**
     * Signals that the client has connected. The mirror must add its watch again unless the session is the same as
     * before.
     */
    record Up(boolean sameSession) implements TreeMirrorInput {
        @Override
        public Kind kind() {
            return Kind.UP;
        }
    }

    /** The client has lost the connection. */
    record Down() implements TreeMirrorInput {
        @Override
        public Kind kind() {
            return Kind.DOWN;
        }
    }

    /** The result of adding the watch. */
    record Watching(long epoch, boolean ok) implements TreeMirrorInput {
        @Override
        public Kind kind() {
            return Kind.WATCHING;
        }
    }

    /** Tells the mirror to continue the work that it paused with a {@link TreeMirrorOutput.Yield}. */
    record Resume() implements TreeMirrorInput {
        @Override
        public Kind kind() {
            return Kind.RESUME;
        }
    }

    /** A watch event. */
    record Event(WatchEventType type, String path, long zxid) implements TreeMirrorInput {
        @Override
        public Kind kind() {
            return Kind.EVENT;
        }
    }

    /**
     * The result of a {@link TreeMirrorOutput.Ask}.
     *
     * @param ask the request
     * @param stat the stat, or null if the znode does not exist
     * @param data the data, for {@link TreeMirrorOutput.What#DATA}
     * @param names the child names, for {@link TreeMirrorOutput.What#CHILDREN}
     * @param zxid the highest zxid that the client had seen when the reply arrived; a missing znode was deleted by then
     * @param failed whether the read failed, leaving it unknown if the znode exists
     * @param denied whether the client is not permitted to read the znode
     */
    record Answer(
            TreeMirrorOutput.Ask ask,
            @Nullable Stat stat,
            byte @Nullable [] data,
            List<String> names,
            long zxid,
            boolean failed,
            boolean denied)
            implements TreeMirrorInput {
        @Override
        public Kind kind() {
            return Kind.ANSWER;
        }
    }
}
