package dev.baton.spring.autoconfigure;

/**
 * The result of probing one server's port with a {@link ServerProbe}.
 *
 * @param server host and port from the connect string
 * @param kind what kind of program listens on the port
 * @param detail description for the developer
 */
record ProbeResult(String server, Kind kind, String detail) {
    enum Kind {
        /** The host name cannot be resolved. */
        UNKNOWN_HOST,
        /** The connection attempt failed. */
        NOTHING_LISTENS,
        /** The peer accepts the connection but does not respond. */
        SILENT,
        /** The peer responds in a different protocol. */
        OTHER_PROTOCOL,
        /** The peer responds with a TLS alert. */
        ENCRYPTED,
        /**
         * The server speaks the ZooKeeper protocol but rejects clients, because it has no quorum or is still starting.
         */
        NOT_SERVING,
        /** The server speaks the ZooKeeper protocol and serves clients. */
        SERVES
    }

    @Override
    public String toString() {
        return server + " " + detail;
    }
}
