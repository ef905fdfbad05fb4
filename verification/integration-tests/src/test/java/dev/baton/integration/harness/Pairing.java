package dev.baton.integration.harness;

import static org.awaitility.Awaitility.await;

import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.testing.harness.SharedServers;
import java.time.Duration;
import java.util.stream.Stream;

/** A client library together with the kind of server to which it connects. */
public enum Pairing {
    APACHE_CLIENT_APACHE_SERVER(ClientKind.APACHE, ServerProduct.APACHE),
    BATON_CLIENT_APACHE_SERVER(ClientKind.BATON, ServerProduct.APACHE),
    APACHE_CLIENT_BATON_SERVER(ClientKind.APACHE, ServerProduct.BATON),
    BATON_CLIENT_BATON_SERVER(ClientKind.BATON, ServerProduct.BATON),
    /** The clients connect to a follower of an ensemble, which forwards their writes to the leader. */
    APACHE_CLIENT_BATON_ENSEMBLE(ClientKind.APACHE, ServerProduct.BATON, true),
    /** The clients connect to a follower of an ensemble. */
    BATON_CLIENT_BATON_ENSEMBLE(ClientKind.BATON, ServerProduct.BATON, true),
    /** The clients connect to a follower of an ensemble. */
    APACHE_CLIENT_APACHE_ENSEMBLE(ClientKind.APACHE, ServerProduct.APACHE, true),
    /** The clients connect to a follower of an ensemble. */
    BATON_CLIENT_APACHE_ENSEMBLE(ClientKind.BATON, ServerProduct.APACHE, true);

    private final ClientKind client;
    private final ServerProduct server;
    private final boolean ensemble;

    Pairing(ClientKind client, ServerProduct server) {
        this(client, server, false);
    }

    Pairing(ClientKind client, ServerProduct server, boolean ensemble) {
        this.client = client;
        this.server = server;
        this.ensemble = ensemble;
    }

    /**
     * Returns the pairings with Baton's client or server. With {@code -Dbaton.full=true}, Apache's client also uses
     * Apache's servers. This shows that a suite expects what Apache ZooKeeper does.
     */
    public static Stream<Pairing> all() {
        boolean full = Boolean.getBoolean("baton.full");
        return Stream.of(values())
                .filter(pairing -> !pairing.ensemble || pairing.server.isTested())
                .filter(pairing ->
                        full || pairing.client != ClientKind.APACHE || pairing.server != ServerProduct.APACHE);
    }

    /**
     * Returns the pairings of Baton's client, for suites that test features that only this client has.
     *
     * <p>The pairings with an ensemble need {@code -Dbaton.full=true}. All clients of a test then use the same
     * follower.
     */
    public static Stream<Pairing> ofBaton() {
        boolean full = Boolean.getBoolean("baton.full");
        return Stream.of(values())
                .filter(pairing -> pairing.client == ClientKind.BATON)
                .filter(pairing -> full || !pairing.ensemble);
    }

    /** Returns whether the server is a member of an ensemble of three. */
    public boolean isEnsemble() {
        return ensemble;
    }

    public ClientKind client() {
        return client;
    }

    /** Returns the kind of the server. */
    public ServerProduct serverKind() {
        return server;
    }

    /** Returns the running server that all suites share. */
    public ServerUnderTest server() {
        return ensemble ? SharedServers.follower(server) : SharedServers.of(server);
    }

    /**
     * Waits until Apache's leader has applied all transactions that its follower has applied.
     *
     * <p>Apache's leader checks quotas and ACLs against its applied transactions. A follower can reply before the
     * leader has applied a new limit or ACL, in which case the leader accepts a write that the new limit or ACL
     * forbids. Baton's leader also takes pending proposals into account, so with Baton this method returns immediately.
     */
    public void awaitLeader() {
        if (ensemble && server == ServerProduct.APACHE) {
            EnsembleUnderTest members = SharedServers.ensemble(server);
            long applied = server().lastZxid();
            ServerUnderTest leader = members.member(members.leader().orElseThrow());
            await("the leader has applied " + applied)
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> leader.lastZxid() >= applied);
        }
    }
}
