package dev.baton.server.net.sasl;

/** The names that both sides of an exchange use. Apache ZooKeeper defines them. */
enum SaslService {
    /** Clients authenticate to a server. */
    CLIENTS("zookeeper", "zk-sasl-md5", "zookeeper"),
    /** Members authenticate to each other. */
    MEMBERS("zookeeper-quorum", "zk-quorum-sasl-md5", "zkquorum");

    private final String protocol;
    private final String server;
    private final String kerberosName;

    SaslService(String protocol, String server, String kerberosName) {
        this.protocol = protocol;
        this.server = server;
        this.kerberosName = kerberosName;
    }

    /** Returns the name of the service for DIGEST-MD5. */
    String protocol() {
        return protocol;
    }

    /** Returns the name of the server for DIGEST-MD5. It is independent of host names. */
    String server() {
        return server;
    }

    /** Returns the first part of the principal that the other side expects by default. */
    String kerberosName() {
        return kerberosName;
    }
}
