package dev.baton.recipes.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.data.CreateMode;
import dev.baton.data.WatcherType;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.TrafficRecorder;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.wire.op.OpCode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests barriers on both servers, and with znodes that Curator's clients share. */
class BarrierIT extends RecipeSuite {
    private static final Duration SHORT = Duration.ofMillis(300);

    @ParameterizedTest
    @OnBackEnds(ensembles = true, simulated = false)
    void aBarrierStopsAllClientsUntilItIsRemoved(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        DistributedBarrier barrier = DistributedBarrier.on(client, path);
        assertThat(barrier.await(LIMIT)).isTrue();
        barrier.setBarrier();
        barrier.setBarrier();
        assertThat(barrier.await(SHORT)).isFalse();
        CompletableFuture<Void> waiting =
                inTime(DistributedBarrier.on(client(kind), path).awaitAsync(LIMIT));
        CompletableFuture<Boolean> cancelled = barrier.awaitAsync(LIMIT);
        cancelled.cancel(false);
        // Neither setting the barrier again nor changing its data may release the waiter (apache/curator#1290).
        for (int i = 0; i < 20; i++) {
            get(observer(kind).setDataAsync(path, bytes("still set " + i)));
        }
        assertThat(waiting).isNotDone();
        DistributedBarrier.on(observer(kind), path).removeBarrier();
        get(waiting);
        barrier.removeBarrier();
        barrier.setBarrier();
        CompletableFuture<Void> atClose = inTime(barrier.awaitAsync(LIMIT));
        client.close();
        assertThatThrownBy(() -> get(atClose)).hasCauseInstanceOf(ClientClosedException.class);
    }

    /**
     * A barrier that another client sets again right after its removal must stay set, at whichever byte the reply to
     * the removal is cut off.
     */
    @ParameterizedTest
    @OnBackEnds
    void aBarrierThatIsSetAgainSurvivesALostReplyToItsRemoval(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        DistributedBarrier barrier = DistributedBarrier.on(client, path);
        DistributedBarrier others = DistributedBarrier.on(observer(kind), path);
        others.setBarrier();
        get(client.syncAsync("/"));
        for (int lost = 0; lost < 160; lost += 20) {
            CompletableFuture<Void> again =
                    inTime(others.awaitAsync(LIMIT)).thenCompose(gone -> others.setBarrierAsync());
            link.cutAfterBytes(Direction.TO_CLIENT, lost);
            barrier.removeBarrier();
            get(again);
            assertThat(get(observer(kind).existsAsync(path)))
                    .as("set again, %s", lost)
                    .isPresent();
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aWaitForAMalformedLatchFails(BackEnd kind) {
        BatonClient client = client(kind);
        client.create(path, bytes("abc"), CreateOptions.DEFAULT.withParents());

        assertThatThrownBy(() -> DistributedCountDownLatch.on(client, path, 1).await(LIMIT))
                .isInstanceOf(MalformedValueException.class);
    }

    @ParameterizedTest
    @OnBackEnds
    void waitingSurvivesTheSession(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        DistributedBarrier.on(observer(kind), path).setBarrier();
        CompletableFuture<Void> barrier =
                inTime(DistributedBarrier.on(client, path).awaitAsync(LIMIT));
        DistributedCountDownLatch latch = DistributedCountDownLatch.on(observer(kind), path + "-latch");
        latch.setCount(2);
        CompletableFuture<Void> counted =
                inTime(DistributedCountDownLatch.on(client, path + "-latch").awaitAsync(LIMIT));
        awaitAnswer(client);
        cut(link, client);
        latch.countDown();
        latch.countDown();
        loseSession(kind, link, client);
        get(counted);
        assertThat(barrier).isNotDone();
        DistributedBarrier.on(observer(kind), path).removeBarrier();
        get(barrier);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsBarrierUsesTheSameZnode(BackEnd kind) throws Exception {
        var theirs = new org.apache.curator.framework.recipes.barriers.DistributedBarrier(curator(kind), path);
        DistributedBarrier ours = DistributedBarrier.on(client(kind), path);
        theirs.setBarrier();
        CompletableFuture<Void> waiting = inTime(ours.awaitAsync(LIMIT));
        assertThat(ours.await(SHORT)).isFalse();
        theirs.removeBarrier();
        get(waiting);
        ours.setBarrier();
        assertThat(theirs.waitOnBarrier(100, TimeUnit.MILLISECONDS)).isFalse();
        ours.removeBarrier();
        assertThat(theirs.waitOnBarrier(60, TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aLatchOpensAtZeroAndNotBefore(BackEnd kind) throws Exception {
        DistributedCountDownLatch latch = DistributedCountDownLatch.on(client(kind), path);
        assertThat(latch.await(SHORT)).isFalse();
        latch.setCount(3);
        CompletableFuture<Void> waiting =
                inTime(DistributedCountDownLatch.on(client(kind), path).awaitAsync(LIMIT));
        assertThat(latch.countDown()).isEqualTo(2);
        assertThat(latch.countDown()).isEqualTo(1);
        assertThat(get(latch.getCountAsync())).isEqualTo(1);
        assertThat(latch.await(SHORT)).isFalse();
        assertThat(waiting).isNotDone();
        assertThat(get(latch.countDownAsync(5))).isZero();
        get(waiting);
        assertThat(latch.await(LIMIT)).isTrue();
    }

    /**
     * Counting down a latch whose count was never set does not open it, whether its znode is missing or has no data.
     */
    @ParameterizedTest
    @OnBackEnds
    void aLatchWithoutACountStaysClosed(BackEnd kind) throws Exception {
        DistributedCountDownLatch latch = DistributedCountDownLatch.on(client(kind), path);
        CompletableFuture<Void> waiting =
                inTime(DistributedCountDownLatch.on(client(kind), path).awaitAsync(LIMIT));
        assertThatThrownBy(() -> latch.countDown()).isInstanceOf(CountNotSetException.class);
        assertThatThrownBy(latch::getCount).isInstanceOf(CountNotSetException.class);
        DistributedBarrier.on(observer(kind), path + "/below").setBarrier();
        assertThatThrownBy(() -> latch.countDown()).isInstanceOf(CountNotSetException.class);
        latch.setCount(1);
        assertThat(waiting).isNotDone();
        assertThat(latch.countDown()).isZero();
        get(waiting);
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void membersEnterAndLeaveTogetherRoundAfterRound(BackEnd kind) throws Exception {
        List<DistributedDoubleBarrier> members = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            members.add(DistributedDoubleBarrier.on(client(kind), path, 4));
        }
        for (int round = 0; round < 5; round++) {
            List<CompletableFuture<DoubleBarrierEntry>> entering = new ArrayList<>();
            for (DistributedDoubleBarrier member : members.subList(0, 3)) {
                entering.add(member.enterAsync(LIMIT));
            }
            awaitChildren(kind, path, 3);
            assertThat(entering).noneMatch(CompletableFuture::isDone);
            entering.add(members.get(3).enterAsync(LIMIT));
            List<DoubleBarrierEntry> entries = new ArrayList<>();
            for (CompletableFuture<DoubleBarrierEntry> seat : entering) {
                entries.add(get(seat));
            }
            List<CompletableFuture<Void>> leaving = new ArrayList<>();
            for (DoubleBarrierEntry entry : entries.subList(0, 3)) {
                leaving.add(inTime(entry.leaveAsync(LIMIT)));
            }
            await().atMost(LIMIT).until(() -> children(kind, path).size() == 2);
            assertThat(leaving).noneMatch(CompletableFuture::isDone);
            leaving.add(inTime(entries.get(3).leaveAsync(LIMIT)));
            for (CompletableFuture<Void> left : leaving) {
                get(left);
            }
        }
        awaitChildren(kind, path, 0);
    }

    /**
     * Members that are waiting for the ready znode must be able to enter, even if the members that have already entered
     * leave immediately.
     */
    @ParameterizedTest
    @OnBackEnds
    void othersCanEnterAfterAMemberHasLeftAtOnce(BackEnd kind) throws Exception {
        List<BatonClient> clients = List.of(client(kind), client(kind), client(kind), client(kind));
        for (int round = 0; round < 8; round++) {
            String here = path + "/" + round;
            List<CompletableFuture<DoubleBarrierEntry>> entering = new ArrayList<>();
            for (BatonClient client : clients) {
                CompletableFuture<DoubleBarrierEntry> entered =
                        DistributedDoubleBarrier.on(client, here, 4).enterAsync(LIMIT);
                entering.add(entered);
                entered.thenAccept(DoubleBarrierEntry::close);
            }
            for (CompletableFuture<DoubleBarrierEntry> entered : entering) {
                get(entered);
            }
            await().atMost(LIMIT).until(() -> !children(kind, here).stream().anyMatch(name -> !name.equals("ready")));
        }
    }

    /** Closing an entry while it is leaving, as a try-with-resources block does, must leave no znode behind. */
    @ParameterizedTest
    @OnBackEnds
    void closeDuringLeaveLeavesNoZnode(BackEnd kind) throws Exception {
        List<BatonClient> clients = List.of(client(kind), client(kind), client(kind), client(kind));
        for (int round = 0; round < 8; round++) {
            String here = path + "/" + round;
            List<CompletableFuture<Void>> leaving = new ArrayList<>();
            for (BatonClient client : clients) {
                leaving.add(DistributedDoubleBarrier.on(client, here, 4)
                        .enterAsync(LIMIT)
                        .thenCompose(entry -> {
                            CompletableFuture<Void> left = inTime(entry.leaveAsync(LIMIT));
                            entry.close();
                            return left;
                        }));
            }
            for (CompletableFuture<Void> left : leaving) {
                get(left);
            }
            awaitChildren(kind, here, 0);
        }
    }

    /** A ready znode of an earlier round does not open the barrier. */
    @ParameterizedTest
    @OnBackEnds
    void aReadyZnodeOfAnEarlierRoundAdmitsNoMember(BackEnd kind) throws Exception {
        CreateOptions ephemeral = CreateOptions.of(CreateMode.EPHEMERAL).withParents();
        get(observer(kind).createAsync(path + "/ready", bytes(""), ephemeral));
        DistributedDoubleBarrier barrier = DistributedDoubleBarrier.on(client(kind), path, 2);
        assertThatThrownBy(() -> barrier.enter(SHORT)).isInstanceOf(DeadlineExceededException.class);
        awaitChildren(kind, path, 0);
        get(observer(kind).createAsync(path + "/ready", bytes(""), ephemeral));
        CompletableFuture<DoubleBarrierEntry> first = barrier.enterAsync(LIMIT);
        CompletableFuture<DoubleBarrierEntry> second =
                DistributedDoubleBarrier.on(client(kind), path, 2).enterAsync(LIMIT);
        get(CompletableFuture.allOf(first, second));
    }

    /** A ready znode that a slow member creates for an earlier round must not admit the members of a later round. */
    @ParameterizedTest
    @OnBackEnds
    void aLateReadyZnodeAdmitsNoLaterMember(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        CompletableFuture<DoubleBarrierEntry> first =
                DistributedDoubleBarrier.on(client, path, 2).enterAsync(LIMIT);
        awaitChildren(kind, path, 1);
        get(observer(kind).createAsync(path + "/ready", bytes("full at 0x1"), CreateOptions.of(CreateMode.EPHEMERAL)));
        get(client.syncAsync("/"));
        get(client.getChildrenAsync(path));
        assertThat(first).isNotDone();
        get(DistributedDoubleBarrier.on(client(kind), path, 2).enterAsync(LIMIT));
        get(first);
    }

    /**
     * A waiting member must count the members again if all those that should create the ready znode have crashed while
     * their znodes still exist.
     */
    @ParameterizedTest
    @OnBackEnds
    @Tag("extended")
    void aMemberCountsAgainIfNoOtherCreatesReady(BackEnd kind) throws Exception {
        BatonClient client = client(kind.connectString(), SHORT_SESSION);
        CompletableFuture<DoubleBarrierEntry> waiting =
                DistributedDoubleBarrier.on(client, path, 3).enterAsync(LIMIT);
        await("its first count")
                .atMost(LIMIT)
                .until(() -> get(client.checkWatchesAsync(path + "/ready", WatcherType.ANY)));
        for (String dead : List.of("a", "b")) {
            get(observer(kind).createAsync(path + "/" + dead, bytes(""), CreateOptions.of(CreateMode.EPHEMERAL)));
        }
        get(waiting);
        await("the others to be told")
                .atMost(LIMIT)
                .until(() -> children(kind, path).contains("ready"));
    }

    /**
     * The last member must enter even if creating the ready znode takes longer than the request timeout and no other
     * member can create it instead.
     */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    void theLastMemberEntersEvenIfItCannotCreateReadyInTime(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        LateAnnouncement late = new LateAnnouncement(link);
        BatonClient client = closing(BatonClient.connect(ClientOptions.of(link.connectString())
                .withSessionTimeout(LONG_SESSION)
                .withOperationTimeout(Duration.ofSeconds(1))
                .withRequestListener(late)));
        CreateOptions ephemeral = CreateOptions.of(CreateMode.EPHEMERAL).withParents();
        get(observer(kind).createAsync(path + "/dead", bytes(""), ephemeral));
        get(DistributedDoubleBarrier.on(client, path, 2).enterAsync(LIMIT));
        assertThat(late.outcome).isCompletedWithValueMatching(DeadlineExceededException.class::isInstance);
        assertThat(children(kind, path)).contains("ready");
    }

    /** Delays the first transaction until its timeout has passed. */
    private static final class LateAnnouncement implements RequestListener {
        private final FaultProxy link;
        private final AtomicBoolean held = new AtomicBoolean();
        private final CompletableFuture<BatonException> outcome = new CompletableFuture<>();

        LateAnnouncement(FaultProxy link) {
            this.link = link;
        }

        @Override
        public void onEnd(String operation, String node, long elapsedNanos, BatonException error) {
            // Unused, since onStart returns the completion callback.
        }

        @Override
        public Pending onStart(String operation, String node) {
            if (!operation.equals(OpCode.MULTI.spec().userName()) || !held.compareAndSet(false, true)) {
                return null;
            }
            link.hold(Direction.TO_SERVER);
            return error -> {
                outcome.complete(error);
                link.heal();
            };
        }
    }

    /** Returns whether a client has listed the children of a znode after it has set a watch. */
    private static boolean looksBehindItsWatch(TrafficRecorder recorder) {
        List<Integer> asked = recorder.frames(Direction.TO_SERVER).stream()
                .filter(frame -> frame.body().length > 2 * Integer.BYTES)
                .map(frame -> ByteBuffer.wrap(frame.body()).getInt(Integer.BYTES))
                .toList();
        int watch = asked.indexOf(OpCode.ADD_WATCH.code());
        return watch >= 0 && asked.subList(watch, asked.size()).contains(OpCode.GET_CHILDREN2.code());
    }

    /** A member that is slow to remove the ready znode must not delete the ready znode of the next round. */
    @ParameterizedTest
    @OnBackEnds(simulated = false) // the test inspects the requests on the wire
    void aSlowMemberDoesNotRemoveTheReadyZnodeOfTheNextRound(BackEnd kind) throws Exception {
        TrafficRecorder recorder = new TrafficRecorder();
        FaultProxy slow = closing(FaultProxy.to(kind.oneMember(), recorder));
        FaultProxy deaf = link(kind);
        CreateOptions ephemeral = CreateOptions.of(CreateMode.EPHEMERAL).withParents();
        // This name sorts last, so another member removes the ready znode.
        get(observer(kind).createAsync(path + "/zzz", bytes(""), ephemeral));
        DoubleBarrierEntry straggler = get(
                DistributedDoubleBarrier.on(client(slow, LONG_SESSION), path, 2).enterAsync(LIMIT));
        recorder.clear();
        slow.delay(Direction.TO_CLIENT, SHORT);
        CompletableFuture<Void> leaving = inTime(straggler.leaveAsync(LIMIT));
        awaitChildren(kind, path, 2);
        get(observer(kind).deleteAsync(path + "/zzz"));
        await("its look").atMost(LIMIT).pollInterval(Duration.ofMillis(5)).until(() -> looksBehindItsWatch(recorder));
        // The slow member sees no other members, and its removal of the ready znode is delayed.
        slow.hold(Direction.TO_SERVER);

        BatonClient waiter = client(deaf, LONG_SESSION);
        CompletableFuture<DoubleBarrierEntry> first =
                DistributedDoubleBarrier.on(waiter, path, 2).enterAsync(LIMIT);
        await("its first count")
                .atMost(LIMIT)
                .until(() -> get(waiter.checkWatchesAsync(path + "/ready", WatcherType.ANY)));
        deaf.hold(Direction.TO_SERVER);
        get(DistributedDoubleBarrier.on(client(kind), path, 2).enterAsync(LIMIT));
        slow.heal();
        get(leaving);
        assertThat(children(kind, path)).contains("ready");
        deaf.heal();
        get(first);
    }

    /** Leaving must succeed even if the connection is down for longer than the request timeout. */
    @ParameterizedTest
    @OnBackEnds
    void leaveSurvivesRequestsThatTimeOut(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = closing(BatonClient.connect(ClientOptions.of(link.connectString())
                .withSessionTimeout(LONG_SESSION)
                .withOperationTimeout(Duration.ofSeconds(1))));
        DoubleBarrierEntry entry =
                get(DistributedDoubleBarrier.on(client, path, 1).enterAsync(LIMIT));
        cut(link, client);
        long begun = System.nanoTime();
        CompletableFuture<Void> leaving = inTime(entry.leaveAsync(LIMIT));
        await().atMost(LIMIT)
                .until(() -> System.nanoTime() - begun > Duration.ofSeconds(2).toNanos());
        link.heal();
        get(leaving);
        awaitChildren(kind, path, 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void enterSurvivesALostSessionAndADeletedZnode(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_LOSE);
        CompletableFuture<DoubleBarrierEntry> first =
                DistributedDoubleBarrier.on(client, path, 2).enterAsync(LIMIT);
        awaitChildren(kind, path, 1);
        get(observer(kind).deleteAsync(path + "/" + children(kind, path).get(0)));
        awaitChildren(kind, path, 1);
        loseSession(kind, link, client);
        awaitAnswer(client);
        awaitChildren(kind, path, 1);
        CompletableFuture<DoubleBarrierEntry> second =
                DistributedDoubleBarrier.on(client(kind), path, 2).enterAsync(LIMIT);
        get(first).close();
        assertThat(get(second).leave(LIMIT)).isTrue();
        awaitChildren(kind, path, 0);
    }

    /**
     * The last member to close must remove the ready znode, even if its own znode was missing when the others left and
     * has been recreated since.
     */
    @ParameterizedTest
    @OnBackEnds
    void theLastMemberToCloseRemovesTheReadyZnode(BackEnd kind) throws Exception {
        FaultProxy deaf = link(kind);
        FaultProxy slow = link(kind);
        BatonClient leaver = client(slow, LONG_SESSION);
        CompletableFuture<DoubleBarrierEntry> entering =
                DistributedDoubleBarrier.on(client(deaf, LONG_SESSION), path, 2).enterAsync(LIMIT);
        awaitChildren(kind, path, 1);
        String member = path + "/" + children(kind, path).get(0);
        DoubleBarrierEntry other =
                get(DistributedDoubleBarrier.on(leaver, path, 2).enterAsync(LIMIT));
        DoubleBarrierEntry last = get(entering);

        deaf.hold(Direction.TO_SERVER);
        get(observer(kind).deleteAsync(member));
        get(leaver.syncAsync("/"));
        slow.hold(Direction.TO_CLIENT);
        CompletableFuture<Void> leaving = inTime(other.leaveAsync(LIMIT));
        awaitChildren(kind, path, 1);
        deaf.heal();
        awaitChildren(kind, path, 2);
        slow.heal();
        get(leaving);
        last.close();
        awaitChildren(kind, path, 0);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsMembersCanUseTheSameDoubleBarrier(BackEnd kind) throws Exception {
        var curator = curator(kind);
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            for (int round = 0; round < 3; round++) {
                String here = path + "-" + round;
                var theirs = List.of(
                        new org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier(curator, here, 4),
                        new org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier(curator, here, 4));
                List<CompletableFuture<Boolean>> inside = new ArrayList<>();
                for (var member : theirs) {
                    CompletableFuture<Boolean> entered = new CompletableFuture<>();
                    inside.add(entered);
                    threads.execute(() -> run(entered, () -> member.enter(60, TimeUnit.SECONDS)));
                }
                List<DoubleBarrierEntry> entries = new ArrayList<>();
                List<CompletableFuture<DoubleBarrierEntry>> ours = List.of(
                        DistributedDoubleBarrier.on(client(kind), here, 4).enterAsync(LIMIT),
                        DistributedDoubleBarrier.on(client(kind), here, 4).enterAsync(LIMIT));
                // If one of Curator's members fails, report its error instead of the others' timeouts.
                get(CompletableFuture.anyOf(inside.get(0), inside.get(1)));
                for (CompletableFuture<DoubleBarrierEntry> seat : ours) {
                    entries.add(get(seat));
                }
                for (CompletableFuture<Boolean> entered : inside) {
                    assertThat(get(entered)).isTrue();
                }
                List<CompletableFuture<Boolean>> outside = new ArrayList<>();
                for (var member : theirs) {
                    CompletableFuture<Boolean> left = new CompletableFuture<>();
                    outside.add(left);
                    threads.execute(() -> run(left, () -> member.leave(60, TimeUnit.SECONDS)));
                }
                List<CompletableFuture<Void>> leaving = new ArrayList<>();
                for (DoubleBarrierEntry entry : entries) {
                    leaving.add(inTime(entry.leaveAsync(LIMIT)));
                }
                for (CompletableFuture<Void> left : leaving) {
                    get(left);
                }
                for (CompletableFuture<Boolean> left : outside) {
                    assertThat(get(left)).isTrue();
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private interface Attempt {
        boolean run() throws Exception;
    }

    private static void run(CompletableFuture<Boolean> result, Attempt attempt) {
        try {
            result.complete(attempt.run());
        } catch (Exception e) {
            result.completeExceptionally(e);
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aLatchCountsDownFromItsInitialCount(BackEnd kind) throws Exception {
        assertThat(DistributedCountDownLatch.on(client(kind), path, 0).await(LIMIT))
                .isTrue();
        DistributedCountDownLatch latch = DistributedCountDownLatch.on(client(kind), path, 2);
        assertThat(latch.getCount()).isEqualTo(2);
        assertThat(latch.await(SHORT)).isFalse();
        assertThat(latch.countDown()).isEqualTo(1);
        assertThat(DistributedCountDownLatch.on(client(kind), path, 2).countDown())
                .isZero();
        assertThat(latch.await(LIMIT)).isTrue();
    }

    /** Returns a future that fails if the wait timed out. */
    private static CompletableFuture<Void> inTime(CompletableFuture<Boolean> wait) {
        return wait.thenAccept(
                inTime -> assertThat(inTime).as("the wait has ended in time").isTrue());
    }
}
