package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.DeleteOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.AddWatchMode;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.data.WatchEventType;
import dev.baton.data.WatcherType;
import dev.baton.integration.harness.Pairing;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerUnderTest;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests namespaces and default ACLs on both servers. */
@Timeout(180)
@ExtendWith(ServerLogs.class)
@ParameterizedClass(name = "{0}")
@MethodSource("dev.baton.integration.harness.Pairing#ofBaton")
class NamespacesIT {
    private static final Duration SECONDS_30 = Duration.ofSeconds(30);

    @Parameter
    Pairing pairing;

    private ServerUnderTest server;
    private BatonClient client;
    private BatonClient calls;
    private String root;

    @BeforeEach
    void open() throws InterruptedException {
        server = pairing.server();
        client = BatonClient.connect(server.connectString());
        calls = client;
        root = "/namespaces-" + UUID.randomUUID();
        calls.create(root, null);
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void everythingOfAViewIsBelowItsPath() throws InterruptedException {
        BatonClient view = client.namespace(root).namespace("/team");
        assertThat(view.create("/job", new byte[] {1}).path()).isEqualTo("/job");
        assertThat(calls.getData(root + "/team/job").data()).containsExactly(1);
        view.transaction().create("/a", null).setData("/job", new byte[] {2}).commit();
        assertThat(calls.getChildren(root + "/team").names()).containsExactlyInAnyOrder("a", "job");
        assertThatThrownBy(() -> view.getData("/none"))
                .isInstanceOfSatisfying(
                        NoNodeException.class, e -> assertThat(e.path()).isEqualTo("/none"));
        view.create("/e", null, CreateOptions.of(CreateMode.EPHEMERAL));
        assertThat(view.getEphemerals("/")).containsExactly("/e");
        assertThat(view.sessionId()).isEqualTo(client.sessionId());
    }

    @Test
    void theFirstCreateMakesTheNamespace() throws InterruptedException {
        BatonClient view = client.namespace(root + "/x/y");
        assertThatThrownBy(() -> view.create("/a/b", null)).isInstanceOf(NoNodeException.class);
        view.create("/a", null);
        assertThat(calls.exists(root + "/x/y/a")).isPresent();
        BatonClient other = client.namespace(root + "/p");
        var first = other.createAsync("/1", null);
        var second = other.createAsync("/1/2", null);
        first.join();
        second.join();
        assertThat(calls.exists(root + "/p/1/2")).isPresent();
    }

    @Test
    void aNamespaceOrChrootThatTheClientCreatedStaysWhileItIsEmpty() throws InterruptedException {
        CreateOptions withParents = CreateOptions.DEFAULT.withParents();
        BatonClient plain = client.namespace(root + "/plain");
        plain.create("/x", null);
        plain.delete("/x");
        BatonClient outer = client.namespace(root + "/outer");
        outer.namespace("/inner").create("/x", null);
        outer.delete("/inner", DeleteOptions.DEFAULT.withChildren());
        Mutex.on(client.namespace(root + "/lock"), "/x").acquire(SECONDS_30).release();
        BatonClient parents = client.namespace(root + "/parents");
        parents.create("/container/x", null, withParents);
        parents.delete("/container/x");
        try (BatonClient chrooted = BatonClient.connect(server.connectString() + root + "/chroot")) {
            chrooted.create("/x", null, withParents);
            chrooted.delete("/x");
        }

        await().atMost(SECONDS_30).until(() -> calls.exists(root + "/lock/x").isEmpty());
        awaitRemovalOfContainers();

        assertThat(calls.getChildren(root).names())
                .containsExactlyInAnyOrder("plain", "outer", "lock", "parents", "chroot");
        assertThat(parents.getChildren("/").names()).isEmpty();
    }

    @Test
    void aNamespaceThatWasAContainerComesBackAndThenStays() {
        calls.create(root + "/team", null, CreateOptions.of(CreateMode.CONTAINER)); // as Curator creates it
        BatonClient view = client.namespace(root + "/team");
        view.create("/x", null);
        view.delete("/x");
        await().atMost(SECONDS_30).until(() -> view.exists("/").isEmpty());

        assertThat(view.createAsync("/x", null)).succeedsWithin(SECONDS_30);

        view.delete("/x");
        awaitRemovalOfContainers();
        assertThat(view.exists("/")).isPresent();
    }

    /** Waits until the server has removed the containers that are empty now, and then their parents. */
    private void awaitRemovalOfContainers() {
        calls.create(root + "/marker/a/b/c", null, CreateOptions.DEFAULT.withParents());
        calls.delete(root + "/marker/a/b/c");
        await().atMost(SECONDS_30).until(() -> calls.exists(root + "/marker").isEmpty());
    }

    @Test
    void aTransactionDoesNotMakeTheNamespace() throws InterruptedException {
        BatonClient view = client.namespace(root + "/x");
        assertThatThrownBy(() -> view.transaction().create("/a", null).commit()).isInstanceOf(NoNodeException.class);
        assertThat(calls.exists(root + "/x")).isEmpty();
    }

    @Test
    void eventsBeginAtTheViewAndAWatcherCountsOnceThere() throws InterruptedException {
        BatonClient view = client.namespace(root);
        List<WatchedEvent> events = new CopyOnWriteArrayList<>();
        Watcher watcher = events::add;
        view.exists("/n", watcher);
        view.exists("/n", watcher);
        calls.create(root + "/n", null);
        await().atMost(SECONDS_30).until(() -> !events.isEmpty());
        client.syncAsync("/").join(); // completes after all earlier events
        assertThat(events).hasSize(1);
        assertThat(events.get(0).path()).isEqualTo("/n");

        List<WatchedEvent> lasting = new CopyOnWriteArrayList<>();
        ListenerRegistration registration = view.addWatch("/n", AddWatchMode.PERSISTENT_RECURSIVE, lasting::add);
        calls.create(root + "/n/c", null);
        await().atMost(SECONDS_30)
                .until(() -> lasting.stream()
                        .anyMatch(e -> e.type() == WatchEventType.NODE_CREATED
                                && e.path().equals("/n/c")));
        assertThat(view.checkWatches("/n", WatcherType.PERSISTENT_RECURSIVE)).isTrue();
        registration.close();
        await().atMost(SECONDS_30).until(() -> !view.checkWatches("/n", WatcherType.PERSISTENT_RECURSIVE));
    }

    @Test
    void closingAViewClosesNothing() throws InterruptedException {
        BatonClient view = client.namespace(root);
        view.close();
        view.closeAsync().join();
        assertThat(view.exists("/")).isPresent();
    }

    @Test
    void aLockFencesTransactionsOfAnotherNamespace() throws InterruptedException {
        BatonClient data = client.namespace(root + "/data");
        data.create("/x", new byte[] {1});
        LockHandle lock = Mutex.on(client.namespace(root + "/locks"), "/a").acquire(SECONDS_30);
        Transaction write = data.transaction().setData("/x", new byte[] {2});
        assertThat(lock.fence(write).commit().stat(1).version()).isOne();
        lock.releaseAsync().join();
        assertThatThrownBy(() -> lock.fence(write).commit())
                .isInstanceOfSatisfying(
                        NoNodeException.class, e -> assertThat(e.opIndex()).isZero());
        assertThat(calls.getData(root + "/data/x").data()).containsExactly(2);
    }

    @Test
    void recipesWorkOnViews() throws Exception {
        BatonClient view = client.namespace(root + "/locks");
        LockHandle handle = Mutex.on(view, "/m").acquire(SECONDS_30);
        assertThat(calls.getChildren(root + "/locks/m").names()).hasSize(1);
        handle.release();
    }

    /** Code that is ported from ZooKeeper's client sorts the children and extends ACLs in place. */
    @Test
    void listsInResultsMayBeModified() {
        calls.create(root + "/list/b", null, CreateOptions.DEFAULT.withParents());
        calls.create(root + "/list/a", null);

        List<String> names = calls.getChildren(root + "/list").names();
        names.sort(null);

        assertThat(names).containsExactly("a", "b");
        assertThat(calls.getAcl(root + "/list").acl().addAll(Acl.READ_ONLY)).isTrue();
    }

    @Test
    void nodesWithoutRightsOfTheirOwnGetTheProviders() throws Exception {
        List<Acl> readable = List.of(new Acl(Perms.READ | Perms.CREATE, AclId.ANYONE));
        List<Acl> withoutAdmin = List.of(new Acl(Perms.ALL & ~Perms.ADMIN, AclId.ANYONE));
        ClientOptions options = ClientOptions.of(server.connectString())
                .withAclProvider(
                        path -> path.endsWith("/public") ? readable : path.contains("/lock") ? withoutAdmin : Acl.OPEN);
        try (BatonClient guarded = BatonClient.connect(options)) {
            guarded.create(root + "/public", null);
            guarded.create(root + "/free", null);
            guarded.create(root + "/public-open", null, CreateOptions.DEFAULT.withAcl(Acl.OPEN));
            guarded.transaction().create(root + "/free/public", null).commit();
            guarded.create(
                    root + "/q/public/n",
                    null,
                    CreateOptions.DEFAULT.withAcl(Acl.OPEN).withParents());
            LockHandle handle = Mutex.on(guarded, root + "/lock").acquire(SECONDS_30);
            String node = calls.getChildren(root + "/lock").names().get(0);
            assertThat(calls.getAcl(root + "/lock").acl()).isEqualTo(withoutAdmin);
            assertThat(calls.getAcl(root + "/lock/" + node).acl()).isEqualTo(withoutAdmin);
            handle.release();
        }
        assertThat(calls.getAcl(root + "/public").acl()).isEqualTo(readable);
        assertThat(calls.getAcl(root + "/free").acl()).isEqualTo(Acl.OPEN);
        assertThat(calls.getAcl(root + "/public-open").acl()).isEqualTo(Acl.OPEN);
        assertThat(calls.getAcl(root + "/free/public").acl()).isEqualTo(readable);
        assertThat(calls.getAcl(root + "/q").acl()).isEqualTo(Acl.OPEN);
        assertThat(calls.getAcl(root + "/q/public").acl())
                .as("a missing parent")
                .isEqualTo(readable);
        assertThat(calls.getAcl(root + "/q/public/n").acl()).isEqualTo(Acl.OPEN);
    }

    /** The server checks the permission to create a znode before it checks whether the znode exists. */
    @Test
    void aLockNeedsNoRightToCreateItsExistingNamespace() throws InterruptedException {
        calls.create(root + "/app", null);
        calls.setAcl(root, Acl.READ_ONLY);
        BatonClient view = client.namespace(root + "/app");
        try (LockHandle lock = Mutex.on(view, "/locks/a").acquire(SECONDS_30)) {
            assertThat(lock.isHeld()).isTrue();
        }
        LeaderLatch latch =
                LeaderLatch.on(client.namespace(root + "/app"), "/leader").start();
        await("the leadership").atMost(SECONDS_30).until(latch::isLeader);
        latch.close();
    }
}
