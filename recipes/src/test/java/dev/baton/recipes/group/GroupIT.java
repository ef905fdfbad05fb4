package dev.baton.recipes.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.config.ConfigRefusedException;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.config.ConfigVersion;
import dev.baton.recipes.config.ConfigView;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.BuildDirectory;
import dev.baton.testing.harness.OnBackEnds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests groups and configuration on both servers, and groups together with Curator's clients. */
class GroupIT extends RecipeSuite {
    @TempDir(factory = BuildDirectory.class, cleanup = CleanupMode.NEVER)
    Path directory;

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aMemberJoinsAgainWithTheNextSession(BackEnd kind) throws Exception {
        GroupView view = closing(ProcessGroup.on(client(kind), path).view());
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        GroupMembership a = ProcessGroup.on(client, path).join("a", bytes("one"));
        GroupMembership b = ProcessGroup.on(client(kind), path).join("b", bytes("two"));
        assertThat(a.awaitJoined(LIMIT)).isTrue();
        get(b.joined());
        await().atMost(LIMIT).until(() -> view.snapshot().ids().equals(List.of("a", "b")));
        long token = a.fencingToken();
        loseSession(kind, link, client);
        await().atMost(LIMIT).until(() -> a.isPresent() && a.fencingToken() > token);
        get(a.setDataAsync(bytes("again")));
        await().atMost(LIMIT)
                .until(() -> view.snapshot()
                        .find("a")
                        .filter(member -> text(member.data()).equals("again"))
                        .isPresent());
        assertThat(view.snapshot().find("a").orElseThrow().fencingToken()).isEqualTo(a.fencingToken());
        GroupMembership rival = ProcessGroup.on(client(kind), path).join("b", bytes("rival"));
        get(a.closeAsync());
        await().atMost(LIMIT).until(() -> view.snapshot().ids().equals(List.of("b")));
        assertThat(rival.isPresent()).isFalse();
        assertThat(text(view.snapshot().members().get(0).data())).isEqualTo("two");
        get(b.closeAsync());
        get(rival.joined());
    }

    @ParameterizedTest
    @OnBackEnds
    void viewsCanOmitDataAndWaitForQuietPeriods(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        ProcessGroup group = ProcessGroup.on(client, path);
        GroupView names = closing(group.view(GroupViewOptions.DEFAULT.withoutData()));
        GroupView quiet = closing(group.view(GroupViewOptions.DEFAULT.withQuietPeriod(Duration.ofMillis(100))));
        GroupView never = closing(group.view(GroupViewOptions.DEFAULT.withQuietPeriod(Duration.ofDays(1))));
        List<GroupSnapshot> received = Collections.synchronizedList(new ArrayList<>());
        List<GroupSnapshot> neverReceived = Collections.synchronizedList(new ArrayList<>());
        closing(quiet.addListener(received::add));
        closing(never.addListener(neverReceived::add));
        GroupMembership a = ProcessGroup.on(observer(kind), path).join("a", bytes("one"));
        GroupMembership b = ProcessGroup.on(observer(kind), path).join("b", bytes("two"));
        await().atMost(LIMIT).until(() -> names.snapshot().ids().equals(List.of("a", "b")));
        assertThat(names.snapshot().members())
                .allMatch(member -> member.data().length == 0 && member.fencingToken() == 0);
        await().atMost(LIMIT)
                .until(() -> !received.isEmpty()
                        && received.get(received.size() - 1).ids().equals(List.of("a", "b")));
        cut(link, client);
        get(a.closeAsync());
        loseSession(kind, link, client);
        await().atMost(LIMIT)
                .until(() ->
                        names.snapshot().current() && names.snapshot().ids().equals(List.of("b")));
        get(b.closeAsync());
        await().atMost(LIMIT).until(() -> names.snapshot().members().isEmpty());
        await().atMost(LIMIT).until(() -> received.get(received.size() - 1).equals(new GroupSnapshot(List.of(), true)));
        await().atMost(LIMIT).until(() -> never.snapshot().equals(new GroupSnapshot(List.of(), true)));
        assertThat(neverReceived).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void membersOfCuratorAndBatonSeeEachOther(BackEnd kind) throws Exception {
        GroupView view = closing(ProcessGroup.on(client(kind), path).view());
        GroupMember theirs = closing(new GroupMember(curator(kind), path, "theirs", bytes("x")));
        theirs.start();
        GroupMembership ours = ProcessGroup.on(client(kind), path).join("ours", bytes("y"));
        get(ours.joined());
        await().atMost(LIMIT).until(() -> view.snapshot().ids().equals(List.of("ours", "theirs")));
        await().atMost(LIMIT).until(() -> theirs.getCurrentMembers().containsKey("ours"));
        assertThat(text(theirs.getCurrentMembers().get("ours"))).isEqualTo("y");
        theirs.setThisData(bytes("changed"));
        await().atMost(LIMIT)
                .until(() -> text(view.snapshot().find("theirs").orElseThrow().data())
                        .equals("changed"));
    }

    /** Curator's {@code PersistentNode} and a group member with the same name must take turns owning the znode. */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsPersistentNodeAndAMemberWithTheSameNameTakeTurns(BackEnd kind) throws Exception {
        GroupView view = closing(ProcessGroup.on(client(kind), path).view());
        CuratorFramework curator = curator(kind);
        PersistentNode first = persistentNode(curator, "first");
        await().atMost(LIMIT).until(() -> dataOf(view).equals("first"));
        long firstToken = view.snapshot().find("one").orElseThrow().fencingToken();
        GroupMembership ours = ProcessGroup.on(client(kind), path).join("one", bytes("ours"));
        first.setData(bytes("still first"));
        await().atMost(LIMIT).until(() -> dataOf(view).equals("still first"));
        assertThat(ours.isPresent()).isFalse();
        first.close();
        get(ours.joined());
        await().atMost(LIMIT).until(() -> dataOf(view).equals("ours"));
        assertThat(ours.fencingToken()).isGreaterThan(firstToken);

        long token = ours.fencingToken();
        persistentNode(curator, "second");
        assertThat(ours.isPresent()).isTrue();
        assertThat(ours.fencingToken()).isEqualTo(token);
        get(ours.closeAsync());
        await().atMost(LIMIT)
                .until(() -> view.snapshot()
                        .find("one")
                        .filter(member -> member.fencingToken() > token)
                        .isPresent());
        assertThat(dataOf(view)).isEqualTo("second");
        // Expire Curator's session, so that it recreates the znode.
        long second = view.snapshot().find("one").orElseThrow().fencingToken();
        kind.endSession(curator.getZookeeperClient().getZooKeeper().getSessionId());
        await().atMost(LIMIT)
                .until(() -> view.snapshot()
                        .find("one")
                        .filter(member -> member.fencingToken() > second)
                        .isPresent());
    }

    private PersistentNode persistentNode(CuratorFramework curator, String data) throws Exception {
        PersistentNode node =
                closing(new PersistentNode(curator, CreateMode.EPHEMERAL, false, path + "/one", bytes(data)));
        node.start();
        assertThat(node.waitForInitialCreate(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return node;
    }

    private static String dataOf(GroupView view) {
        return view.snapshot().find("one").map(member -> text(member.data())).orElse("");
    }

    private static ConfigUpdate update(String key, String value) {
        return ConfigUpdate.of(Map.of(key, value), "ann", "a test");
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void theStorePublishesVersionsAndKeepsThem(BackEnd kind) throws Exception {
        ConfigStore store = ConfigStore.on(client(kind), path).withValidator(version -> {
            if (version.values().containsValue("wrong")) {
                throw new IllegalArgumentException("wrong is wrong");
            }
        });
        assertThat(get(store.currentAsync())).isEqualTo(ConfigVersion.NONE);
        assertThat(get(store.versionNumbersAsync())).isEmpty();
        ConfigVersion first = store.publish(ConfigUpdate.of(Map.of("a", "1", "b", "2"), "ann", "to begin with"));
        assertThat(first.number()).isEqualTo(1);
        assertThatThrownBy(() -> store.publish(update("a", "wrong"))).isInstanceOf(ConfigRefusedException.class);
        ConfigVersion second =
                store.publish(ConfigUpdate.of(Map.of("c", "3"), "bob", "later").withRemoved("a"));
        assertThat(second.values()).isEqualTo(Map.of("b", "2", "c", "3"));
        assertThat(second.since(first))
                .extracting(ConfigVersion.Difference::key)
                .containsExactly("a", "c");
        ConfigVersion third = store.rollback(1, "ann", "back");
        assertThat(third.values()).isEqualTo(first.values());
        assertThat(get(store.versionNumbersAsync())).containsExactly(1L, 2L, 3L);
        assertThat(get(store.versionAsync(2))).isEqualTo(second);
        assertThat(get(store.currentAsync())).isEqualTo(third);
        assertThatThrownBy(() -> store.rollback(9, "ann", "back")).isInstanceOf(ConfigRefusedException.class);
    }

    /**
     * Each publication must yield exactly one version, even if two clients publish concurrently and their connections
     * break in the middle of replies.
     */
    @ParameterizedTest
    @OnBackEnds
    void eachPublicationIsExactlyOneVersionWhileConnectionsBreak(BackEnd kind) throws Exception {
        List<FaultProxy> links = List.of(link(kind), link(kind));
        List<ConfigStore> stores = new ArrayList<>();
        for (FaultProxy link : links) {
            stores.add(ConfigStore.on(client(link, LONG_SESSION), path));
        }
        List<CompletableFuture<ConfigVersion>> publications = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            links.get(i % 2).cutAfterBytes(Direction.TO_CLIENT, i * 29L);
            publications.add(stores.get(0).publishAsync(update("k" + i, "left")));
            publications.add(stores.get(1).publishAsync(update("m" + i, "right")));
            get(publications.get(2 * i));
        }
        List<Long> numbers = new ArrayList<>();
        for (CompletableFuture<ConfigVersion> publication : publications) {
            numbers.add(get(publication).number());
        }
        assertThat(numbers).doesNotHaveDuplicates();
        assertThat(Collections.max(numbers)).isEqualTo(32);
        assertThat(get(ConfigStore.on(observer(kind), path).currentAsync()).values())
                .hasSize(32);
    }

    @ParameterizedTest
    @OnBackEnds
    void aViewFollowsVersionsAndReadsItsFileWithoutAConnection(BackEnd kind) throws Exception {
        Path file = directory.resolve("config");
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        ConfigView view = closing(ConfigStore.on(client, path).view(file));
        List<Long> received = Collections.synchronizedList(new ArrayList<>());
        closing(view.addListener(version -> received.add(version.number())));
        assertThat(get(view.ready())).isEqualTo(ConfigVersion.NONE);
        ConfigStore store = ConfigStore.on(observer(kind), path);
        store.publish(update("a", "1"));
        await().atMost(LIMIT).until(() -> view.version().number() == 1);
        cut(link, client);
        store.publish(update("a", "2"));
        assertThat(view.version().number()).isEqualTo(1);
        loseSession(kind, link, client);
        await().atMost(LIMIT).until(() -> view.version().number() == 2);
        await().atMost(LIMIT).until(() -> received.equals(List.of(1L, 2L)));
        await().atMost(LIMIT)
                .until(() ->
                        Files.exists(file) && text(Files.readAllBytes(file)).contains("\"number\":2"));
        FaultProxy dead = link(kind);
        dead.refuse();
        ConfigView cold =
                closing(ConfigStore.on(client(dead, LONG_SESSION), path).view(file));
        assertThat(cold.version().values()).isEqualTo(Map.of("a", "2"));
        assertThat(cold.ready()).isNotDone();
    }

    /** The view retries a denied read, and closing a view cancels {@code ready()}. */
    @ParameterizedTest
    @OnBackEnds
    void aViewReadsTheConfigurationWhenTheServerAllowsItAgain(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        ConfigVersion first = ConfigStore.on(observer(kind), path).publish(update("a", "1"));
        String current = path + "/current";
        get(observer(kind).setAclAsync(current, List.of(new Acl(Perms.ADMIN, AclId.ANYONE))));
        get(client.syncAsync(current));
        ConfigView view = closing(ConfigStore.on(client, path).view());
        ConfigView closed = ConfigStore.on(client, path).view();
        // This request is ordered after those of the views, so they have been denied by the time it returns.
        assertThatThrownBy(() -> get(client.getDataAsync(current))).hasCauseInstanceOf(NoAuthException.class);
        assertThat(view.ready()).isNotDone();
        closed.close();
        assertThat(closed.ready()).isCompletedExceptionally();
        get(observer(kind).setAclAsync(current, Acl.OPEN));
        assertThat(get(view.ready())).isEqualTo(first);
    }

    @ParameterizedTest
    @OnBackEnds
    void membersOfOneClientWithTheSameIdTakeTurns(BackEnd on) throws Exception {
        BatonClient client = client(on);
        ProcessGroup group = ProcessGroup.on(client, path + "/group");
        GroupMembership first = group.join("worker", bytes("first"));
        get(first.joined());

        GroupMembership impatient = group.join("worker", bytes("impatient"));
        GroupMembership next = ProcessGroup.on(client.namespace(path), "/group").join("worker", bytes("next"));
        get(impatient.closeAsync());
        for (int i = 0; i < 5; i++) { // gives the members time to overwrite each other
            awaitAnswer(client);
        }

        assertThat(next.isPresent()).isFalse();
        assertThat(client.getData(path + "/group/worker").stat().version()).isZero();
        first.close();
        get(next.joined());
        assertThat(client.getData(path + "/group/worker").text()).isEqualTo("next");
    }
}
