package dev.baton.recipes.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoNodeException;
import dev.baton.data.WatcherType;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests {@link LeaderLatch} and {@link LeaderView} on both servers, alone and together with Curator's clients. */
class LeadershipIT extends RecipeSuite {
    /** The timeout for tests that a system property can make much longer. */
    private static final int LONG_VARIANT_SECONDS = 1_800;

    /** Records the calls of a listener, in order. */
    private static final class Diary implements LeaderListener {
        private final List<String> entries = Collections.synchronizedList(new ArrayList<>());

        @Override
        public void onElected(Leadership leadership) {
            entries.add("elected");
        }

        @Override
        public void onEnded(Leadership leadership, EndReason reason) {
            entries.add("revoked " + reason);
        }

        @Override
        public void onSuspended(Leadership leadership) {
            entries.add("suspended");
        }

        @Override
        public void onResumed(Leadership leadership) {
            entries.add("resumed");
        }

        List<String> entries() {
            return List.copyOf(entries);
        }

        /** Returns the recorded calls except suspensions, which can happen at any time. */
        List<String> terms() {
            return entries().stream()
                    .filter(entry -> !entry.equals("suspended") && !entry.equals("resumed"))
                    .toList();
        }
    }

    private LeaderLatch latch(BatonClient client, LeaderOptions options) {
        return closing(LeaderLatch.on(client, path, options));
    }

    /** CURATOR-537: the latch had no value that could serve as a fencing token. */
    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void leadsInTurnWithGrowingTokens(BackEnd kind) throws Exception {
        Diary diary = new Diary();
        LeaderLatch first = latch(client(kind), LeaderOptions.of("one"));
        first.addListener(diary);
        Leadership one = get(first.start().elected());
        await().atMost(LIMIT).until(one::isHeld);
        assertThat(one.remainingLease()).isPositive();
        LeaderLatch second = latch(client(kind), LeaderOptions.of("two")).start();
        awaitChildren(kind, path, 2);
        assertThat(get(second.participantsAsync()).stream().map(Participant::id))
                .containsExactly("one", "two");
        assertThat(second.isLeader()).isFalse();
        get(first.closeAsync());
        Leadership two = get(second.elected());
        assertThat(two.fencingToken()).isGreaterThan(one.fencingToken());
        assertThat(one.isHeld()).isFalse();
        assertThat(get(one.ended())).isEqualTo(EndReason.CLOSED);
        assertThat(diary.terms()).containsExactly("elected", "revoked CLOSED");
        assertThatThrownBy(() -> get(first.elected()))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(ClientClosedException.class);
        get(second.closeAsync());
        awaitChildren(kind, path, 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void aResignationPausesTheLatchForItsCooldown(BackEnd kind) throws Exception {
        LeaderLatch first = latch(client(kind), LeaderOptions.of("one")).start();
        Leadership leadership = get(first.elected());
        LeaderLatch second = latch(client(kind), LeaderOptions.of("two")).start();
        awaitChildren(kind, path, 2);
        first.resign(Duration.ofHours(1));
        get(second.elected());
        assertThat(get(leadership.ended())).isEqualTo(EndReason.RESIGNED);
        awaitChildren(kind, path, 1);
        second.resign(Duration.ZERO);
        assertThat(get(second.elected()).isHeld()).isTrue();
    }

    /** If the leader resigns again during a cooldown, here from a listener, the longer cooldown applies. */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    void theLongerOfTwoCooldownsCounts(BackEnd kind) {
        LeaderLatch latch = latch(client(kind), LeaderOptions.of("one"));
        Diary diary = new Diary();
        latch.addListener(new LeaderListener() {
            @Override
            public void onElected(Leadership leadership) {
                latch.resign(Duration.ofMillis(200));
                latch.resign(Duration.ofHours(1));
            }

            @Override
            public void onEnded(Leadership leadership, EndReason reason) {}
        });
        latch.addListener(diary);
        latch.start();
        await().atMost(LIMIT)
                .during(Duration.ofMillis(600))
                .until(() -> diary.terms().equals(List.of("elected", "revoked RESIGNED")));
    }

    @ParameterizedTest
    @OnBackEnds
    void anyClientCanAskTheLeaderToResign(BackEnd kind) throws Exception {
        LeaderView view = closing(LeaderView.on(client(kind), path).start());
        assertThat(get(view.requestRevocationAsync())).isEmpty();
        LeaderLatch first = latch(client(kind), LeaderOptions.of("one")).start();
        Leadership leadership = get(first.elected());
        LeaderLatch second = latch(client(kind), LeaderOptions.of("two")).start();
        awaitChildren(kind, path, 2);
        assertThat(get(view.requestRevocationAsync()).orElseThrow().fencingToken())
                .isEqualTo(leadership.fencingToken());
        assertThat(get(leadership.ended())).isEqualTo(EndReason.PREEMPTED);
        Leadership next = get(second.elected());
        awaitChildren(kind, path, 2);
        assertThat(get(first.requestRevocationAsync()).orElseThrow().id()).isEqualTo("two");
        assertThat(get(next.ended())).isEqualTo(EndReason.PREEMPTED);
        assertThat(get(first.elected()).isHeld()).isTrue();
    }

    /** In etcd-io/etcd#17470, a client kept renewing a lease although the code that used it had failed. */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    void onlyTheHealthyLead(BackEnd kind) throws Exception {
        AtomicBoolean healthy = new AtomicBoolean(true);
        LeaderOptions options =
                LeaderOptions.of("one").withHealthCheck(HealthCheck.polling(healthy::get, Duration.ofMillis(20)));
        LeaderLatch first = latch(client(kind), options).start();
        Leadership leadership = get(first.elected());
        LeaderLatch second = latch(client(kind), LeaderOptions.of("two")).start();
        awaitChildren(kind, path, 2);
        healthy.set(false);
        get(second.elected());
        assertThat(get(leadership.ended())).isEqualTo(EndReason.UNHEALTHY);
        awaitChildren(kind, path, 1);
        healthy.set(true);
        awaitChildren(kind, path, 2);
    }

    @ParameterizedTest
    @OnBackEnds
    void aLatchWhoseHealthCheckHangsStartsAtOnceAndStepsDown(BackEnd kind) throws Exception {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        closing(() -> answer.complete(false));
        Thread caller = Thread.currentThread();
        AtomicBoolean onCaller = new AtomicBoolean();
        Callable<Boolean> hanging = () -> {
            onCaller.compareAndSet(false, Thread.currentThread() == caller);
            return !onCaller.get() && answer.join();
        };
        LeaderLatch first = latch(
                        client(kind),
                        LeaderOptions.of("one")
                                .withHealthCheck(HealthCheck.polling(hanging, Duration.ofMillis(20))
                                        .withTimeout(Duration.ofMillis(200))))
                .start();
        assertThat(onCaller).as("the caller's thread runs a health check").isFalse();
        LeaderLatch second = latch(client(kind), LeaderOptions.of("two")).start();
        get(second.elected());
        assertThat(first.isLeader()).isFalse();

        CompletableFuture<Boolean> laterAnswer = new CompletableFuture<>();
        closing(() -> laterAnswer.complete(false));
        AtomicBoolean hangs = new AtomicBoolean();
        LeaderLatch third = latch(
                client(kind),
                LeaderOptions.of("three")
                        .withHealthCheck(
                                HealthCheck.polling(() -> !hangs.get() || laterAnswer.join(), Duration.ofMillis(20))
                                        .withTimeout(Duration.ofMillis(200))));
        get(second.closeAsync());
        Leadership leadership = get(third.start().elected());
        hangs.set(true);
        assertThat(get(leadership.ended())).isEqualTo(EndReason.UNHEALTHY);
    }

    /** CURATOR-171 and similar ones: a latch did not notice that its node was deleted. */
    @ParameterizedTest
    @OnBackEnds
    void aDeletedNodeEndsTheLeadershipAndTheLatchTakesPartAgain(BackEnd kind) throws Exception {
        Diary diary = new Diary();
        LeaderLatch first = latch(client(kind), LeaderOptions.of("one"));
        first.addListener(diary);
        Leadership leadership = get(first.start().elected());
        LeaderLatch second = latch(client(kind), LeaderOptions.of("two")).start();
        awaitChildren(kind, path, 2);
        get(observer(kind).deleteAsync(leadership.participantPath()));
        assertThat(get(leadership.ended())).isEqualTo(EndReason.NODE_DELETED);
        assertThat(get(second.elected()).fencingToken()).isGreaterThan(leadership.fencingToken());
        awaitChildren(kind, path, 2);
        assertThat(diary.terms()).containsExactly("elected", "revoked NODE_DELETED");
    }

    /** CURATOR-724: a latch did not recover when its parent was deleted while it was disconnected. */
    @ParameterizedTest
    @OnBackEnds
    void recoversWhenTheParentIsDeletedWhileDisconnected(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        LeaderLatch latch = latch(client, LeaderOptions.of("one")).start();
        Leadership leadership = get(latch.elected());
        cut(link, client);
        get(observer(kind).deleteAsync(leadership.participantPath()));
        get(observer(kind).deleteAsync(path).exceptionally(reapedAlready -> null));
        link.heal();
        assertThat(get(leadership.ended())).isEqualTo(EndReason.NODE_DELETED);
        await().atMost(LIMIT).until(latch::isLeader);
        assertThat(latch.leadership().orElseThrow().fencingToken()).isGreaterThan(leadership.fencingToken());
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aLeaderDoesNotNoticeABrokenConnection(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        Diary diary = new Diary();
        LeaderLatch latch = latch(client, LeaderOptions.of("one"));
        latch.addListener(diary);
        List<Object> calls = new CopyOnWriteArrayList<>();
        latch.addListener(calls::add, calls::add);
        Leadership leadership = get(latch.start().elected());

        cut(link, client);
        assertThat(latch.isLeader()).isTrue();
        link.heal();
        awaitAnswer(client);

        leadership.requireHeld();
        assertThat(diary.entries()).containsExactly("elected");
        assertThat(calls).containsExactly(leadership);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void twoCallbacksFollowIsLeader(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_SUSPEND);
        LeaderLatch latch = latch(client, LeaderOptions.of("one"));
        List<Object> calls = new CopyOnWriteArrayList<>();
        latch.addListener(calls::add, calls::add);
        Leadership first = get(latch.start().elected());

        cutUntilLeaseEnds(link, client);
        await().atMost(LIMIT).until(() -> calls.size() == 2);
        List<Object> lateCalls = new CopyOnWriteArrayList<>();
        latch.addListener(lateCalls::add, lateCalls::add);
        Diary later = new Diary();
        latch.addListener(later);
        await().atMost(LIMIT).until(() -> later.entries().size() >= 2);
        assertThat(lateCalls).as("added during the suspension").isEmpty();
        link.heal();
        await().atMost(LIMIT).until(() -> calls.size() == 3);
        assertThat(calls).containsExactly(first, EndReason.LEASE_EXPIRING, first);

        // This time the leadership ends during its suspension, which is no second reason to stop.
        timeOutSession(link, client);
        await().atMost(LIMIT).until(() -> calls.size() == 5);
        Leadership second = latch.leadership().orElseThrow();
        assertThat(second).isNotSameAs(first);
        get(latch.closeAsync());
        assertThat(calls)
                .containsExactly(
                        first, EndReason.LEASE_EXPIRING, first, EndReason.LEASE_EXPIRING, second, EndReason.CLOSED);
        assertThat(lateCalls).isEqualTo(calls.subList(2, calls.size()));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void theEndOfTheLeaseOnlySuspendsTheLeadership(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_SUSPEND);
        Diary diary = new Diary();
        LeaderLatch latch = latch(client, LeaderOptions.of("one"));
        latch.addListener(diary);
        Leadership leadership = get(latch.start().elected());
        cutUntilLeaseEnds(link, client);
        await().atMost(LIMIT).until(() -> diary.entries().contains("suspended"));
        assertThat(latch.isLeader()).isFalse();
        assertThat(leadership.ended()).isNotDone();
        link.heal();
        await().atMost(LIMIT).until(latch::isLeader);
        assertThat(latch.leadership()).contains(leadership);
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(diary.entries()).startsWith("elected", "suspended", "resumed"));
        // Ignore repeated calls: a slow host can cause further suspensions.
        assertThat(diary.entries().stream().distinct()).containsExactly("elected", "suspended", "resumed");
        assertThat(diary.entries()).containsOnlyOnce("elected");
    }

    /**
     * CURATOR-498, 620, 652, 653 and 696: there were two leaders after a reconnection, because a latch accepted a znode
     * of its former session, or a late callback.
     */
    @ParameterizedTest
    @OnBackEnds
    @Tag("extended")
    void aDisconnectedLeaderStopsBeforeTheNextIsElected(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        LeaderLatch first =
                latch(client(link, SHORT_SESSION), LeaderOptions.of("one")).start();
        Leadership leadership = get(first.elected());
        LeaderLatch second = latch(client(kind), LeaderOptions.of("two"));
        CompletableFuture<Boolean> ledAtElection = new CompletableFuture<>();
        second.addListener(new LeaderListener() {
            @Override
            public void onElected(Leadership next) {
                ledAtElection.complete(leadership.isHeld());
            }

            @Override
            public void onEnded(Leadership ended, EndReason reason) {}
        });
        second.start();
        awaitChildren(kind, path, 2);
        link.blackHole();
        assertThat(get(ledAtElection)).isFalse();
        assertThat(get(leadership.ended())).isEqualTo(EndReason.SESSION_LOST);
        link.heal();
        link.cut();
        awaitChildren(kind, path, 2);
        assertThat(second.isLeader()).isTrue();
        assertThat(first.isLeader()).isFalse();
    }

    /** CURATOR-644 and 645: two latches that kept reconnecting prevented each other from leading. */
    @ParameterizedTest
    @OnBackEnds
    @Timeout(LONG_VARIANT_SECONDS)
    void twoLatchesThatReconnectAllTheTimeSettle(BackEnd kind) throws Exception {
        FaultProxy oneLink = link(kind);
        FaultProxy otherLink = link(kind);
        LeaderLatch one =
                latch(client(oneLink, LONG_SESSION), LeaderOptions.of("one")).start();
        LeaderLatch other =
                latch(client(otherLink, LONG_SESSION), LeaderOptions.of("two")).start();
        int reconnects = Integer.getInteger("baton.latch.reconnects", 40);
        for (int i = 0; i < reconnects; i++) {
            oneLink.cutAfterBytes(Direction.TO_CLIENT, i * 13L % 400);
            otherLink.cutAfterBytes(Direction.TO_CLIENT, i * 29L % 400);
            assertThat(one.isLeader() && other.isLeader()).isFalse();
            if (i % 8 == 0) {
                one.resign(Duration.ZERO);
                other.resign(Duration.ZERO);
            }
            await().atMost(LIMIT).until(() -> one.isLeader() != other.isLeader());
        }
        oneLink.heal();
        otherLink.heal();
        awaitChildren(kind, path, 2);
        await().atMost(LIMIT).until(() -> one.isLeader() != other.isLeader());
    }

    @ParameterizedTest
    @OnBackEnds
    void aFencedTransactionFailsAfterTheLeadership(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        LeaderLatch latch = latch(client, LeaderOptions.of("one")).start();
        Leadership leadership = get(latch.elected());
        get(client.createAsync(path + "-data", new byte[0]));
        get(leadership
                .fence(client.transaction().setData(path + "-data", new byte[] {1}))
                .commitAsync());
        get(latch.closeAsync());
        assertThatThrownBy(() -> get(leadership
                        .fence(client.transaction().setData(path + "-data", new byte[0]))
                        .commitAsync()))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(NoNodeException.class);
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aViewSeesTheLeadersInOrder(BackEnd kind) throws Exception {
        LeaderView view = closing(LeaderView.on(client(kind), path).start());
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        view.addListener(leader -> seen.add(leader.map(Participant::id).orElse("-")));
        LeaderLatch first = latch(client(kind), LeaderOptions.of("one")).start();
        Leadership leadership = get(first.elected());
        await().atMost(LIMIT)
                .until(() ->
                        view.leader().map(Participant::fencingToken).equals(Optional.of(leadership.fencingToken())));
        LeaderLatch second = latch(client(kind), LeaderOptions.of("two")).start();
        awaitChildren(kind, path, 2);
        get(first.closeAsync());
        await().atMost(LIMIT).until(() -> seen.contains("two"));
        get(second.closeAsync());
        await().atMost(LIMIT).until(() -> view.leader().isEmpty());
        assertThat(seen.stream().filter(id -> !id.equals("-"))).containsExactly("one", "two");
    }

    @ParameterizedTest
    @OnBackEnds
    void aNewListenerReceivesTheCurrentLeadershipFirst(BackEnd kind) throws Exception {
        List<Optional<String>> seen = Collections.synchronizedList(new ArrayList<>());
        LeaderView view = closing(LeaderView.on(client(kind), path).start());
        view.addListener(leader -> seen.add(leader.map(Participant::id)));
        await().atMost(LIMIT).until(() -> seen.equals(List.of(Optional.empty())));
        LeaderLatch latch = latch(client(kind), LeaderOptions.of("one")).start();
        Leadership leadership = get(latch.elected());
        await().atMost(LIMIT).until(() -> seen.equals(List.of(Optional.empty(), Optional.of("one"))));
        CompletableFuture<Optional<Participant>> first = new CompletableFuture<>();
        view.addListener(first::complete);
        assertThat(get(first).orElseThrow().fencingToken()).isEqualTo(leadership.fencingToken());

        CompletableFuture<Leadership> current = new CompletableFuture<>();
        CompletableFuture<EndReason> end = new CompletableFuture<>();
        latch.addListener(current::complete, end::complete);
        assertThat(get(current)).isSameAs(leadership);
        get(latch.closeAsync());
        assertThat(get(end)).isEqualTo(EndReason.CLOSED);
    }

    @ParameterizedTest
    @OnBackEnds
    void aClosedViewLeavesNoWatch(BackEnd kind) throws Exception {
        BatonClient leader = client(kind);
        latch(leader, LeaderOptions.of("one")).start();
        BatonClient client = client(kind);
        LeaderView view = LeaderView.on(client, path).start();
        await().atMost(LIMIT).until(() -> view.leader().isPresent());
        leader.close(); // on ZooKeeper 3.6, checkWatches also reports the watches of other sessions
        assertThat(get(client.checkWatchesAsync(path, WatcherType.ANY))).isTrue();
        view.close();
        await().atMost(LIMIT).until(() -> !get(client.checkWatchesAsync(path, WatcherType.ANY)));
    }

    /** The leader can publish a new address without an election. */
    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aViewSeesThePublishedValues(BackEnd kind) throws Exception {
        LeaderView view = closing(LeaderView.on(client(kind), path).start());
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        view.addListener(leader ->
                leader.ifPresent(one -> seen.add(one.id() + " " + one.value().orElse("-"))));
        LeaderLatch first = latch(client(kind), LeaderOptions.of("one")).start();
        Leadership leadership = get(first.elected());
        await().atMost(LIMIT).until(() -> seen.contains("one -"));
        get(leadership.publishAsync("host:1"));
        await().atMost(LIMIT).until(() -> seen.contains("one host:1"));
        get(leadership.publishAsync("host:2\nand more"));
        await().atMost(LIMIT).until(() -> seen.contains("one host:2\nand more"));
        LeaderLatch second = latch(client(kind), LeaderOptions.of("two")).start();
        awaitChildren(kind, path, 2);
        var theirs = new org.apache.curator.framework.recipes.leader.LeaderLatch(curator(kind), path, "theirs");
        assertThat(theirs.getLeader().getId()).isEqualTo("one");
        get(client(kind).syncAsync(path));
        assertThat(get(first.participantsAsync()))
                .extracting(Participant::value)
                .containsExactly(Optional.of("host:2\nand more"), Optional.empty());
        get(first.closeAsync());
        Leadership next = get(second.elected());
        await().atMost(LIMIT).until(() -> seen.contains("two -"));
        assertThatThrownBy(() -> get(leadership.publishAsync("late"))).hasCauseInstanceOf(LockLostException.class);
        get(next.publishAsync("host:3"));
        await().atMost(LIMIT).until(() -> seen.contains("two host:3"));
        assertThat(seen).containsExactly("one -", "one host:1", "one host:2\nand more", "two -", "two host:3");
    }

    /** Views converge on the latest value, even after concurrent calls and lost replies. */
    @ParameterizedTest
    @OnBackEnds
    void theLatestPublishedValueStaysWhileConnectionsBreak(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        LeaderLatch latch =
                latch(client(link, LONG_SESSION), LeaderOptions.of("one")).start();
        Leadership leadership = get(latch.elected());
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (int i = 0; i <= 60; i++) {
            if (i % 7 == 0) {
                link.cutAfterBytes(Direction.TO_CLIENT, i);
            }
            calls.add(leadership.publishAsync("" + i));
        }
        for (CompletableFuture<Void> call : calls) {
            get(call);
        }
        link.heal();
        LeaderView view = closing(LeaderView.on(client(kind), path).start());
        await().atMost(LIMIT)
                .until(() -> view.leader().flatMap(Participant::value).equals(Optional.of("60")));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void electsOneLeaderTogetherWithCuratorsLatch(BackEnd kind) throws Exception {
        CuratorFramework curator = curator(kind);
        var theirs = new org.apache.curator.framework.recipes.leader.LeaderLatch(curator, path, "theirs");
        theirs.start();
        assertThat(theirs.await(60, java.util.concurrent.TimeUnit.SECONDS)).isTrue();
        LeaderLatch ours = latch(client(kind), LeaderOptions.of("ours")).start();
        awaitChildren(kind, path, 2);
        assertThat(get(ours.participantsAsync()).stream().map(Participant::id)).containsExactly("theirs", "ours");
        assertThat(ours.isLeader()).isFalse();
        theirs.close();
        get(ours.elected());
        var again = new org.apache.curator.framework.recipes.leader.LeaderLatch(curator, path, "again");
        again.start();
        awaitChildren(kind, path, 2);
        assertThat(again.getLeader().getId()).isEqualTo("ours");
        assertThat(again.hasLeadership()).isFalse();
        get(ours.closeAsync());
        assertThat(again.await(60, java.util.concurrent.TimeUnit.SECONDS)).isTrue();
        again.close();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void takesTurnsWithCuratorsSelector(BackEnd kind) throws Exception {
        AtomicInteger leading = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        CountDownLatch ourTurns = new CountDownLatch(10);
        CountDownLatch theirTurns = new CountDownLatch(10);
        latch(client(kind), LeaderOptions.of("ours").withLayout(LeaderOptions.Layout.SELECTOR))
                .runWhileLeader(leadership -> {
                    turn(leading, most);
                    ourTurns.countDown();
                });
        var theirs = new org.apache.curator.framework.recipes.leader.LeaderSelector(
                curator(kind), path, new LeaderSelectorListenerAdapter() {
                    @Override
                    public void takeLeadership(CuratorFramework client) {
                        turn(leading, most);
                        theirTurns.countDown();
                    }
                });
        theirs.autoRequeue();
        theirs.start();
        assertThat(ourTurns.await(60, java.util.concurrent.TimeUnit.SECONDS)).isTrue();
        assertThat(theirTurns.await(60, java.util.concurrent.TimeUnit.SECONDS)).isTrue();
        theirs.close();
        assertThat(most.get()).isOne();
    }

    /** Leads for a while, so that the test would notice a second leader. */
    private static void turn(AtomicInteger leading, AtomicInteger most) {
        most.accumulateAndGet(leading.incrementAndGet(), Math::max);
        long until = System.nanoTime() + 5_000_000;
        while (System.nanoTime() - until < 0) {
            Thread.yield();
        }
        leading.decrementAndGet();
    }

    /** CURATOR-518 and 671: a selector whose task was interrupted took part in no further election. */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    @Timeout(LONG_VARIANT_SECONDS)
    void aTaskRunsAgainAfterEachInterruption(BackEnd kind) throws Exception {
        AtomicInteger terms = new AtomicInteger();
        AtomicInteger inside = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        LeaderLatch latch = latch(client(kind), LeaderOptions.of("a")).runWhileLeader(leadership -> {
            most.accumulateAndGet(inside.incrementAndGet(), Math::max);
            terms.incrementAndGet();
            try {
                new CountDownLatch(1).await();
            } finally {
                inside.decrementAndGet();
            }
        });
        int interruptions = Integer.getInteger("baton.selector.interruptions", 60);
        for (int i = 1; i <= interruptions; i++) {
            int expected = i;
            await().pollInterval(Duration.ofMillis(1)).atMost(LIMIT).until(() -> terms.get() >= expected);
            latch.resign(Duration.ZERO);
            if (i % 3 == 0) {
                latch.resign(Duration.ZERO);
            }
        }
        await().atMost(LIMIT).until(() -> terms.get() > interruptions && latch.isLeader());
        assertThat(most.get()).isOne();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    @Tag("extended")
    void aTaskIsInterruptedBeforeItsLeaseEnds(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        CompletableFuture<Void> leads = new CompletableFuture<>();
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        latch(client(link, SHORT_SESSION), LeaderOptions.of("one")).runWhileLeader(leadership -> {
            leads.complete(null);
            try {
                new CountDownLatch(1).await();
            } finally {
                stopped.complete(true);
            }
        });
        get(leads);
        CompletableFuture<Boolean> stoppedAtElection = new CompletableFuture<>();
        LeaderLatch next = latch(client(kind), LeaderOptions.of("two"));
        next.elected().thenRun(() -> stoppedAtElection.complete(stopped.isDone()));
        next.start();
        awaitChildren(kind, path, 2);
        link.blackHole();
        assertThat(get(stoppedAtElection)).isTrue();
    }
}
