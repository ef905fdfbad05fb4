package dev.baton.benchmarks.clients;

/** The clients that are compared. */
public enum ClientKind {
    BATON("Baton") {
        @Override
        public BenchClient connect(int port) throws Exception {
            return BatonBenchClient.connected(port);
        }
    },
    CURATOR("Curator") {
        @Override
        public BenchClient connect(int port) throws Exception {
            return CuratorBenchClient.connected(port);
        }
    };

    private final String label;

    ClientKind(String label) {
        this.label = label;
    }

    public String label() {
        return label;
    }

    /** Starts a client and waits until it has a session. */
    public abstract BenchClient connect(int port) throws Exception;
}
