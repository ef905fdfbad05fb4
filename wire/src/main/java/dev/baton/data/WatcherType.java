package dev.baton.data;

import org.jspecify.annotations.Nullable;

/** The type of watches to check or remove. */
public enum WatcherType {
    /** Watches set by {@code getChildren}. */
    CHILDREN(1),
    /** Watches set by {@code getData} and {@code exists}. */
    DATA(2),
    /** Watches of all types. */
    ANY(3),
    /** Watches added with {@link AddWatchMode#PERSISTENT}. */
    PERSISTENT(4),
    /** Watches added with {@link AddWatchMode#PERSISTENT_RECURSIVE}. */
    PERSISTENT_RECURSIVE(5);

    private final int code;

    WatcherType(int code) {
        this.code = code;
    }

    /** Returns the numeric code used on the wire. */
    public int code() {
        return code;
    }

    /** Returns the constant for a wire code, or null if the code is unknown. */
    public static @Nullable WatcherType of(int code) {
        for (WatcherType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }
}
