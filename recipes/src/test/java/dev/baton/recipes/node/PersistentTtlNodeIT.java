package dev.baton.recipes.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.UnimplementedException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.data.Stat;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.recipes.nodes.PersistentTtlNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests persistent znodes with a time to live, which can outlive their client, on both servers and with Curator's
 * clients.
 */
class PersistentTtlNodeIT extends RecipeSuite {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String TOUCH = "/touch";

    private Stat stat(BackEnd on, String at) throws Exception {
        get(observer(on).syncAsync(at));
        return get(observer(on).existsAsync(at)).orElseThrow();
    }

    private String data(BackEnd on) throws Exception {
        get(observer(on).syncAsync(path));
        return text(get(observer(on).getDataAsync(path)).data());
    }

    private void deleteAll(BackEnd on) throws Exception {
        get(observer(on).transaction().delete(path + TOUCH).delete(path).commitAsync());
    }

    /**
     * The znode must outlive its TTL while the client maintains it. Afterwards the server deletes the child in one TTL
     * sweep, and the znode in the next.
     */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    @Tag("extended")
    void itIsKeptAndGoesWhenNobodyKeepsItAnyMore(BackEnd kind) throws Exception {
        // In the simulation a client can be disconnected for more than two seconds, and then the server may delete the
        // znode.
        Duration ttl = Duration.ofSeconds(kind.isSimulated() ? 20 : 4);
        BatonClient client = client(kind);
        PersistentNode node =
                PersistentNode.withTtl(client, path, bytes("a"), ttl).start();
        get(node.created());
        long token = node.fencingToken();
        await("refreshed")
                .atMost(LIMIT)
                .pollInterval(POLL)
                .until(() -> stat(kind, path + TOUCH).version() >= 4);
        assertThat(stat(kind, path).czxid()).isEqualTo(token);
        assertThat(stat(kind, path).version()).isZero();
        await().atMost(LIMIT).until(node::isPresent);
        assertThat(node.fencingToken()).isEqualTo(token);
        client.close();
        assertThat(get(observer(kind).existsAsync(path))).isPresent();
        await("gone")
                .atMost(LIMIT)
                .pollInterval(POLL)
                .until(() -> get(observer(kind).existsAsync(path)).isEmpty());
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void itOutlivesSessionsAndComesBackAfterADeletion(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        PersistentNode node =
                PersistentNode.withTtl(client, path, bytes("a"), HOUR).start();
        assertThat(node.awaitCreated(LIMIT)).isTrue();
        long token = node.fencingToken();
        loseSession(kind, link, client);
        await().atMost(LIMIT).until(node::isPresent);
        assertThat(node.fencingToken()).isEqualTo(token);
        assertThat(node.setData(bytes("b"))).isTrue();
        assertThat(data(kind)).isEqualTo("b");
        deleteAll(kind);
        await().atMost(LIMIT).until(() -> node.isPresent() && node.fencingToken() > token);
        assertThat(data(kind)).isEqualTo("b");
        assertThat(children(kind, path)).containsExactly("touch");
        get(node.closeAsync());
        assertThat(node.isPresent()).isFalse();
        assertThat(data(kind)).isEqualTo("b");
        PersistentNode next =
                PersistentNode.withTtl(client(kind), path, bytes("c"), HOUR).start();
        get(next.created());
        assertThat(data(kind)).isEqualTo("c");
    }

    /**
     * A TTL znode can be created wherever any other znode can: in a namespace whose root is missing, and below
     * ancestors on which the client has no permissions.
     */
    @ParameterizedTest
    @OnBackEnds
    void itIsMadeWhereverAnyNodeCanBe(BackEnd kind) throws Exception {
        PersistentNode first = PersistentNode.withTtl(client(kind).namespace(path), "/owner", bytes("a"), HOUR)
                .start();
        get(first.created());
        assertThat(children(kind, path + "/owner")).containsExactly("touch");
        get(observer(kind).setAclAsync(path, List.of(new Acl(Perms.READ | Perms.ADMIN, AclId.ANYONE))));
        get(observer(kind).setAclAsync(path + "/owner", Acl.OPEN));
        PersistentNode second = PersistentNode.withTtl(client(kind), path + "/owner/second", bytes("b"), HOUR)
                .start();
        get(second.created());
        assertThat(children(kind, path + "/owner/second")).containsExactly("touch");
        get(observer(kind).setAclAsync(path, Acl.OPEN));
    }

    /** The client must find out whether the znode was created, at whichever byte of the reply the connection breaks. */
    @ParameterizedTest
    @OnBackEnds
    void aCreationWithUnknownOutcomeIsResolved(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        get(client.existsAsync("/"));
        for (int round = 0; round < 12; round++) {
            link.cutAfterBytes(Direction.TO_CLIENT, round * 17L);
            PersistentNode node = PersistentNode.withTtl(client, path, bytes("r" + round), HOUR)
                    .start();
            get(node.created());
            assertThat(data(kind)).isEqualTo("r" + round);
            assertThat(children(kind, path)).containsExactly("touch");
            get(node.closeAsync());
            deleteAll(kind);
        }
    }

    /**
     * Both libraries use the same znodes and refresh each other's. Curator creates the child once half of the TTL has
     * passed.
     */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    @Tag("extended")
    void curatorsAreOfTheSameMake(BackEnd kind) throws Exception {
        Duration ttl = Duration.ofSeconds(4);
        PersistentTtlNode theirs = new PersistentTtlNode(curator(kind), path, ttl.toMillis(), bytes("theirs"));
        theirs.start();
        assertThat(theirs.waitForInitialCreate(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        await().atMost(LIMIT).until(() -> children(kind, path).equals(List.of("touch")));
        long token = stat(kind, path).czxid();
        PersistentNode ours =
                PersistentNode.withTtl(client(kind), path, bytes("ours"), ttl).start();
        get(ours.created());
        assertThat(ours.fencingToken()).isEqualTo(token);
        assertThat(data(kind)).isEqualTo("ours");
        deleteAll(kind);
        await("made again by either").atMost(LIMIT).until(() -> ours.isPresent() && ours.fencingToken() > token);
        get(ours.closeAsync());
        int version = stat(kind, path + TOUCH).version();
        await("kept by Curator")
                .atMost(LIMIT)
                .until(() -> stat(kind, path + TOUCH).version() > version);
        theirs.close();
        await("gone")
                .atMost(LIMIT)
                .until(() -> get(observer(kind).existsAsync(path)).isEmpty());
    }

    /**
     * The error must name the missing feature if TTL znodes are disabled, as they are by default in Apache ZooKeeper.
     */
    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    void itSaysWhatIsMissingWhereTheServerHasNoSuchNodes(ServerProduct kind) throws Exception {
        ServerUnderTest server =
                closing(kind.server(ServerSettings.forSuites().withConfig("extendedTypesEnabled", "false")));
        server.start();
        PersistentNode node = PersistentNode.withTtl(
                        client(server.connectString(), LONG_SESSION), path, bytes("a"), Duration.ofMinutes(1))
                .start();
        assertThatThrownBy(() -> get(node.created()))
                .hasCauseInstanceOf(UnimplementedException.class)
                .hasMessageContaining("extendedTypesEnabled")
                .hasMessageContaining(path);
    }
}
