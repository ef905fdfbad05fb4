package dev.baton.server.main;

/**
 * Starts the server from scripts that invoke Apache ZooKeeper's main class. In the runnable jar, this class has the
 * same fully qualified name as that one.
 */
final class QuorumPeerMain {
    private QuorumPeerMain() {}

    public static void main(String[] args) {
        BatonServerMain.main(args);
    }
}
