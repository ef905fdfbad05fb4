package dev.baton.benchmarks.server;

import java.io.IOException;
import java.util.List;

/** The servers that are compared. */
public enum ServerKind {
    BATON("Baton", "dev.baton.server.main.BatonServerMain", "dev.baton.server.main.BatonServerMain"),
    APACHE(
            "Apache",
            "org.apache.zookeeper.server.ZooKeeperServerMain",
            "org.apache.zookeeper.server.quorum.QuorumPeerMain"),
    /** Baton's server from an earlier build. */
    EARLIER("Earlier", "dev.baton.server.main.BatonServerMain", "dev.baton.server.main.BatonServerMain");

    private final String label;
    private final String mainClass;
    private final String memberMainClass;

    ServerKind(String label, String mainClass, String memberMainClass) {
        this.label = label;
        this.mainClass = mainClass;
        this.memberMainClass = memberMainClass;
    }

    /** Returns the name used in tables. */
    public String label() {
        return label;
    }

    /**
     * Returns the JVM options from this server's {@code zkServer.sh} that affect startup time. Apache's script enables
     * local JMX.
     */
    List<String> scriptOptions(ServerOptions options) throws IOException {
        return this != APACHE
                ? List.of("-XX:SharedArchiveFile=" + ClassArchive.of(options.classPathOf(this), options.home()))
                : List.of("-Dcom.sun.management.jmxremote", "-Dcom.sun.management.jmxremote.local.only=false");
    }

    /**
     * Returns the main class, which takes the path of a zoo.cfg as its only argument.
     *
     * @param member whether the server is a member of an ensemble
     */
    String mainClass(boolean member) {
        return member ? memberMainClass : mainClass;
    }
}
