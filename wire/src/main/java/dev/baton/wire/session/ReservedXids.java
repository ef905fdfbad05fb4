package dev.baton.wire.session;

/** The reserved xid values. Ordinary requests use positive xids. */
public final class ReservedXids {
    /** Marks a server frame as a watch event rather than a reply. */
    public static final int NOTIFICATION = -1;

    public static final int PING = -2;
    public static final int AUTH = -4;

    /** The xid that the C client uses to re-register watches. Servers merely echo it. */
    public static final int SET_WATCHES = -8;

    private ReservedXids() {}
}
