package dev.baton.integration.harness;

/** The client libraries that the suites compare. */
public enum ClientKind {
    APACHE {
        @Override
        public ClientUnderTest connect(String connectString, int timeoutMillis) {
            return new ApacheClientAdapter(connectString, timeoutMillis);
        }
    },
    BATON {
        @Override
        public ClientUnderTest connect(String connectString, int timeoutMillis) {
            return new BatonClientAdapter(connectString, timeoutMillis);
        }
    };

    /** Returns a client that may still be connecting. The connect string can end in a chroot. */
    public abstract ClientUnderTest connect(String connectString, int timeoutMillis);

    /** Returns a connected client. Its session timeout is long enough for slow machines. */
    public ClientUnderTest connect(String connectString) {
        ClientUnderTest client = connect(connectString, 30_000);
        client.awaitConnected();
        return client;
    }
}
