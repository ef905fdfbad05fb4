package dev.baton.server.main;

import dev.baton.server.config.LoggingFiles;

/**
 * The entry point for scripts that invoke Apache ZooKeeper's main class. In the runnable jar, this class has the same
 * fully qualified name as Apache ZooKeeper's {@code QuorumPeerMain}.
 */
final class QuorumPeerMain {
    private QuorumPeerMain() {}

    public static void main(String[] args) {
        LoggingFiles.useFileOnClassPath();
        BatonServerMain.main(args);
    }
}
