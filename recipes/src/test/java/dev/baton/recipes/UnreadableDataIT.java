package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.stream.Freshness;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that caches and views do not mistake a missing permission for missing data. */
class UnreadableDataIT extends RecipeSuite {
    private static final AuthInfo OWNER = AuthInfo.digest("owner", "secret");

    private BatonClient owner(BackEnd on) throws InterruptedException {
        client(on).create(path, null, CreateOptions.DEFAULT.withParents());
        return closing(BatonClient.connect(ClientOptions.of(on.connectString())
                .withOperationTimeout(LIMIT)
                .withAuth(OWNER)
                .withAclProvider(any -> Acl.CREATOR_ALL)));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aCacheOfAProtectedTreeIsNeitherReadyNorEmpty(BackEnd on) throws Exception {
        owner(on).create(path + "/secret", bytes("1"));
        BatonClient client = client(on);
        TreeCache cache = TreeCache.on(client, path + "/secret");

        assertThatThrownBy(() -> cache.awaitReady(LIMIT)).isInstanceOf(NoAuthException.class);
        assertThatThrownBy(() -> cache.get(path + "/secret/child")).isInstanceOf(NoAuthException.class);
        assertThatThrownBy(cache::snapshot).isInstanceOf(NoAuthException.class);
        assertThat(cache.freshness().level()).isNotEqualTo(Freshness.Level.LIVE);

        client.addAuth(OWNER);
        assertThat(cache.awaitReady(LIMIT)).isTrue();
        assertThat(cache.get(path + "/secret")).isPresent();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aCacheNamesTheSubtreesThatItCannotRead(BackEnd on) throws Exception {
        owner(on).create(path + "/secret", bytes("1"));
        BatonClient client = client(on);
        TreeCache cache = TreeCache.on(client, path);

        assertThat(cache.awaitReady(LIMIT)).isTrue();
        assertThatThrownBy(() -> cache.children(path + "/secret")).isInstanceOf(NoAuthException.class);
        assertThat(cache.unreadable()).containsExactly(path + "/secret");
        assertThat(cache.get(path + "/missing")).isEmpty();

        client.addAuth(OWNER);
        await().atMost(LIMIT).until(() -> cache.children(path).contains("secret"));
        assertThat(cache.unreadable()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aViewOfUnreadableMembersIsNotReady(BackEnd on) throws Exception {
        owner(on).create(path + "/member", bytes("1"));
        BatonClient client = client(on);
        GroupView view = ProcessGroup.on(client, path).view();

        assertThat(view.awaitReady(Duration.ofMillis(300))).isFalse();

        client.addAuth(OWNER);
        assertThat(get(view.ready()).members()).hasSize(1);
    }

    /**
     * Caches and views must read again when credentials are added, because the server sent no events for znodes that
     * the client could not read.
     */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void allCopiesFindWhatWasCreatedBeforeTheClientHadCredentials(BackEnd on) throws Exception {
        BatonClient owner = owner(on);
        BatonClient client = client(on);
        var copies = LocalCopy.openAll(client, path);
        for (int i = 0; i < 3; i++) { // give the caches and views time to set their watches and find nothing
            client.sync(path);
            copies.get(LocalCopy.NEAR_CACHE).call();
        }
        LocalCopy.writeAll(owner, path, 1);
        client.sync(path);

        client.addAuth(OWNER);

        LocalCopy.awaitAll(copies, 1);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void anUnreadableAcknowledgmentIsNotASuccess(BackEnd on) throws Exception {
        BatonClient owner = owner(on);
        ConfigStore store = ConfigStore.on(client(on), path);
        long first = store.publish(ConfigUpdate.of(Map.of("pool", "10"), "ann", "start"))
                .number();
        get(closing(store.subscribe("readable", version -> {})).joined());
        get(closing(ConfigStore.on(owner, path).subscribe("secret", version -> {}))
                .joined());

        assertThatThrownBy(() -> store.awaitApplied(first, 1, LIMIT)).isInstanceOf(NoAuthException.class);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void unreadableAcknowledgmentsAreNotReportedAsNone(BackEnd on) throws Exception {
        owner(on).create(path + "/acks", null);
        ConfigStore store = ConfigStore.on(client(on), path);
        long first = store.publish(ConfigUpdate.of(Map.of("pool", "10"), "ann", "start"))
                .number();

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThatThrownBy(() -> store.awaitApplied(first, 1, Duration.ofMillis(1)))
                        .isInstanceOf(NoAuthException.class));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void queuesFindItemsThatWereAddedBeforeTheClientHadCredentials(BackEnd on) throws Exception {
        BatonClient owner = owner(on);
        BatonClient client = client(on);
        client.create(path + "/work", null);
        client.create(path + "/simple", null);
        WorkQueue<String> work = closing(WorkQueue.on(client, path + "/work", DataCodec.utf8()));
        SimpleQueue<String> simple = closing(SimpleQueue.on(client, path + "/simple", DataCodec.utf8()));
        assertThat(work.poll()).isEmpty();
        assertThat(simple.poll()).isEmpty();
        closing(WorkQueue.on(owner, path + "/work", DataCodec.utf8())).put("secret");
        closing(SimpleQueue.on(owner, path + "/simple", DataCodec.utf8())).put("secret");

        client.addAuth(OWNER);

        assertThat(work.poll()).isPresent();
        assertThat(simple.poll()).isPresent();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    @Tag("extended")
    void aWaitingConsumerReportsAnItemWhoseEventTheServerWithholds(BackEnd on) throws Exception {
        BatonClient client = client(on);
        client.create(path, null, CreateOptions.DEFAULT.withParents());
        SimpleQueue<String> queue = closing(SimpleQueue.on(client, path, DataCodec.utf8()));
        assertThat(queue.poll()).isEmpty();

        client.create(
                path + "/qn-0000000000",
                null,
                CreateOptions.DEFAULT.withAcl(List.of(new Acl(Perms.ADMIN, AclId.ANYONE))));

        assertThatThrownBy(() -> queue.take(Duration.ofSeconds(90))).isInstanceOf(NoAuthException.class);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aSemaphoreGrantsNothingWhileItCannotReadItsLimit(BackEnd on) throws Exception {
        BatonClient owner = owner(on);
        BatonClient client = client(on);
        DistributedSemaphore semaphore = closing(DistributedSemaphore.on(client, path + "/permits", path + "/max", 5));
        semaphore.setMaxPermits(5);
        semaphore.acquire(LIMIT).release();

        owner.setAcl(path + "/max", Acl.CREATOR_ALL);
        client.addAuth(AuthInfo.digest("other", "secret")); // makes the semaphore read its limit again
        client.sync(path);
        var permit = semaphore.acquireAsync(LIMIT);
        for (int i = 0; i < 20; i++) { // allow enough round trips for an acquisition to have completed
            client.sync(path);
        }

        assertThat(permit).isNotDone();
        client.addAuth(OWNER);
        assertHeld(get(permit));
    }
}
