package dev.baton.server.zab.election;

import org.jspecify.annotations.Nullable;

/** The role that a member reports to the others. */
public enum PeerState {
    LOOKING(0),
    FOLLOWING(1),
    LEADING(2),
    OBSERVING(3);

    private final int code;

    PeerState(int code) {
        this.code = code;
    }

    /** Returns this state's wire code. */
    public int code() {
        return code;
    }

    /** Returns the state with this wire code, or null if there is none. */
    public static @Nullable PeerState of(int code) {
        for (PeerState state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        return null;
    }
}
