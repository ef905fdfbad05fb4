package dev.baton.spring.autoconfigure;

/**
 * What a {@link ServerProbe} found at the port of one server.
 *
 * @param server host and port from the connect string
 * @param kind what kind of program listens on the port
 * @param detail description for the developer
 */
record ProbeResult(String server, Kind kind, String detail) {
    enum Kind {
        /** The host name cannot be resolved. */
        UNKNOWN_HOST,
        /** The connection fails. */
        NOTHING_LISTENS,
        /** The program accepts the connection but does not answer. */
        SILENT,
        /** The program answers in another protocol. */
        OTHER_PROTOCOL,
        /** The program answers with a TLS alert. */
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
