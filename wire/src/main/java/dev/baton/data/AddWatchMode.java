package dev.baton.data;

import org.jspecify.annotations.Nullable;

/** The mode of a persistent watch, which stays registered after it fires. */
public enum AddWatchMode {
    /** Reports the znode's creation and deletion, and changes to its data and its list of children. */
    PERSISTENT(0),
    /** Reports creations, deletions and data changes of the znode and all its descendants. */
    PERSISTENT_RECURSIVE(1);

    private final int code;

    AddWatchMode(int code) {
        this.code = code;
    }

    /** Returns the numeric code used on the wire. */
    public int code() {
        return code;
    }

    /** Returns the constant for a wire code, or null if the code is unknown. */
    public static @Nullable AddWatchMode of(int code) {
        return switch (code) {
            case 0 -> PERSISTENT;
            case 1 -> PERSISTENT_RECURSIVE;
            default -> null;
        };
    }
}
