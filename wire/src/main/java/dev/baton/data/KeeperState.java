package dev.baton.data;

/** The connection state in a watch event. Servers send only {@link #SYNC_CONNECTED}. */
public enum KeeperState {
    DISCONNECTED(0),
    SYNC_CONNECTED(3),
    AUTH_FAILED(4),
    CONNECTED_READ_ONLY(5),
    SASL_AUTHENTICATED(6),
    EXPIRED(-112),
    CLOSED(7);

    private final int code;

    KeeperState(int code) {
        this.code = code;
    }

    /** Returns the numeric code used on the wire. */
    public int code() {
        return code;
    }
}
