package dev.baton.server.net.sasl;

/** The service names that both sides of a SASL exchange use, as defined by Apache ZooKeeper. */
enum SaslService {
    /** The service for clients that authenticate to a server. */
    CLIENTS("zookeeper", "zk-sasl-md5", "zookeeper"),
    /** The service for members that authenticate to each other. */
    MEMBERS("zookeeper-quorum", "zk-quorum-sasl-md5", "zkquorum");

    private final String protocol;
    private final String server;
    private final String kerberosName;

    SaslService(String protocol, String server, String kerberosName) {
        this.protocol = protocol;
        this.server = server;
        this.kerberosName = kerberosName;
    }

    /** Returns the service name for DIGEST-MD5. */
    String protocol() {
        return protocol;
    }

    /** Returns the server name for DIGEST-MD5, which is independent of host names. */
    String server() {
        return server;
    }

    /** Returns the service part of the Kerberos principal that the other side expects by default. */
    String kerberosName() {
        return kerberosName;
    }
}
