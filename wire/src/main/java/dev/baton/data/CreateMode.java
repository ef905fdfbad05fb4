package dev.baton.data;

import org.jspecify.annotations.Nullable;

/** The kind of znode to create. */
public enum CreateMode {
    /** The znode exists until a client deletes it. */
    PERSISTENT(0, false, false, false, false),
    /** The server deletes the znode when its creator's session is closed or expires. The znode cannot have children. */
    EPHEMERAL(1, true, false, false, false),
    /**
     * Like {@link #PERSISTENT}, but the server appends a ten-digit sequence number to the name. The number increases
     * with each child created under the parent.
     */
    PERSISTENT_SEQUENTIAL(2, false, true, false, false),
    /** Like {@link #EPHEMERAL}, with a sequence number as in {@link #PERSISTENT_SEQUENTIAL}. */
    EPHEMERAL_SEQUENTIAL(3, true, true, false, false),
    /** The server deletes the znode some time after its last child was deleted. */
    CONTAINER(4, false, false, true, false),
    /** The server deletes the znode once it has no children and has not been modified for its time to live (TTL). */
    PERSISTENT_WITH_TTL(5, false, false, false, true),
    /** Like {@link #PERSISTENT_WITH_TTL}, with a sequence number as in {@link #PERSISTENT_SEQUENTIAL}. */
    PERSISTENT_SEQUENTIAL_WITH_TTL(6, false, true, false, true);

    private static final CreateMode[] BY_FLAG = values();

    private final int flag;
    private final boolean ephemeral;
    private final boolean sequential;
    private final boolean container;
    private final boolean ttl;

    CreateMode(int flag, boolean ephemeral, boolean sequential, boolean container, boolean ttl) {
        this.flag = flag;
        this.ephemeral = ephemeral;
        this.sequential = sequential;
        this.container = container;
        this.ttl = ttl;
    }

    /** Returns the numeric code used on the wire. */
    public int flag() {
        return flag;
    }

    /** Returns whether the znode is deleted along with its creator's session. */
    public boolean isEphemeral() {
        return ephemeral;
    }

    /** Returns whether the server appends a sequence number to the name. */
    public boolean isSequential() {
        return sequential;
    }

    /** Returns whether the znode is a container. */
    public boolean isContainer() {
        return container;
    }

    /** Returns whether this mode requires a time to live. */
    public boolean isTtl() {
        return ttl;
    }

    /** Returns the constant for a wire code, or null if the code is unknown. */
    public static @Nullable CreateMode ofFlag(int flag) {
        return flag >= 0 && flag < BY_FLAG.length ? BY_FLAG[flag] : null;
    }
}
