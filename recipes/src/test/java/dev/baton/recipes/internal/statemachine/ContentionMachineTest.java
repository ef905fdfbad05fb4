package dev.baton.recipes.internal.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import dev.baton.recipes.internal.statemachine.ContentionInput.Abandon;
import dev.baton.recipes.internal.statemachine.ContentionInput.Created;
import dev.baton.recipes.internal.statemachine.ContentionInput.Failed;
import dev.baton.recipes.internal.statemachine.ContentionInput.LeaseExpiring;
import dev.baton.recipes.internal.statemachine.ContentionInput.Listed;
import dev.baton.recipes.internal.statemachine.ContentionInput.NodeDeleted;
import dev.baton.recipes.internal.statemachine.ContentionInput.NodeMissing;
import dev.baton.recipes.internal.statemachine.ContentionInput.NodeSeen;
import dev.baton.recipes.internal.statemachine.ContentionInput.OwnWatchDue;
import dev.baton.recipes.internal.statemachine.ContentionInput.PauseOver;
import dev.baton.recipes.internal.statemachine.ContentionInput.Removed;
import dev.baton.recipes.internal.statemachine.ContentionInput.SessionDown;
import dev.baton.recipes.internal.statemachine.ContentionInput.SessionLost;
import dev.baton.recipes.internal.statemachine.ContentionInput.SessionUp;
import dev.baton.recipes.internal.statemachine.ContentionInput.Start;
import dev.baton.recipes.internal.statemachine.ContentionOutput.Admitted;
import dev.baton.recipes.internal.statemachine.ContentionOutput.CreateNode;
import dev.baton.recipes.internal.statemachine.ContentionOutput.CreateParents;
import dev.baton.recipes.internal.statemachine.ContentionOutput.Finished;
import dev.baton.recipes.internal.statemachine.ContentionOutput.GaveUp;
import dev.baton.recipes.internal.statemachine.ContentionOutput.HoldLost;
import dev.baton.recipes.internal.statemachine.ContentionOutput.HoldResumed;
import dev.baton.recipes.internal.statemachine.ContentionOutput.HoldSuspended;
import dev.baton.recipes.internal.statemachine.ContentionOutput.ListChildren;
import dev.baton.recipes.internal.statemachine.ContentionOutput.Pause;
import dev.baton.recipes.internal.statemachine.ContentionOutput.RemoveNode;
import dev.baton.recipes.internal.statemachine.ContentionOutput.RevocationRequested;
import dev.baton.recipes.internal.statemachine.ContentionOutput.WatchNode;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests individual scenarios, input by input. {@link ContentionInterleavingsTest} tests the invariants that hold in all
 * of them.
 */
class ContentionMachineTest {
    private static final long SESSION = 0xA;
    private static final long NEXT_SESSION = 0xB;
    private static final String FIRST_ID = "_c_00000000-0000-0007-0000-000000000000-lock-";
    private static final String SECOND_ID = "_c_00000000-0000-0007-0000-000000000001-lock-";
    private static final String OWN = FIRST_ID + "0000000003";
    private static final String BEFORE = "_c_x-lock-0000000002";
    private static final String LONG_BEFORE = "_c_x-lock-0000000001";

    private final ContentionOutput.Recorder recorder = new ContentionOutput.Recorder();
    private final ContentionMachine participant =
            new ContentionMachine(recorder, OwnNode.first(new UUID(7, 0), "lock-", null), AdmissionRule.MUTEX, true);

    @Test
    void alone() {
        assertThat(start()).containsExactly(new CreateNode(1, FIRST_ID, null), new ListChildren(2, false));
        assertThat(tell(new Created(1, OWN, 33, SESSION))).isEmpty();
        assertThat(tell(new Listed(2, List.of(OWN))))
                .containsExactly(new Admitted(OWN, 33, SESSION), new WatchNode(3, OWN, false));
        assertThat(tell(new NodeSeen(3, 33, SESSION))).isEmpty();
        assertThat(tell(new Abandon(NotAdmittedReason.CANCELLED))).containsExactly(new RemoveNode(4, OWN));
        assertThat(tell(new Removed(4))).containsExactly(new Finished());
    }

    @Test
    void theListMayArriveBeforeTheCreation() {
        start();
        assertThat(tell(new Listed(2, List.of(OWN)))).isEmpty();
        assertThat(tell(new Created(1, OWN, 33, SESSION))).contains(new Admitted(OWN, 33, SESSION));
    }

    /**
     * A participant must not conclude that its znode was deleted from a listing that the server executed before the
     * create. That order occurs when the client retries the create after creating its namespace.
     */
    @Test
    void aListThatIsOlderThanTheNodeDoesNotMakeItAnOrphan() {
        start();
        assertThat(tell(new Listed(2, List.of(BEFORE)))).isEmpty();
        assertThat(tell(new Created(1, OWN, 33, SESSION))).containsExactly(new ListChildren(3, false));
        assertThat(tell(new Listed(3, List.of(BEFORE, OWN)))).contains(new WatchNode(5, BEFORE, false));
    }

    @Test
    void theLastObstacleGoneAdmitsWithoutAnotherList() {
        waitBehind(BEFORE);
        assertThat(tell(new NodeDeleted(4))).containsExactly(new Admitted(OWN, 33, SESSION));
    }

    @Test
    void anObstacleGoneWithOthersBeforeItNeedsAnotherList() {
        waitBehind(LONG_BEFORE, BEFORE);
        assertThat(tell(new NodeDeleted(4))).containsExactly(new ListChildren(6, false));
        assertThat(tell(new Listed(6, List.of(OWN, LONG_BEFORE))))
                .containsExactly(new WatchNode(7, LONG_BEFORE, false));
        assertThat(tell(new NodeDeleted(5)))
                .as("it is watched as the next one now")
                .isEmpty();
    }

    @Test
    void theEndOfTheSecondPredecessorCausesAList() {
        waitBehind(LONG_BEFORE, BEFORE);
        tell(new NodeSeen(5, 11, 0xE));
        assertThat(tell(new NodeDeleted(5))).containsExactly(new ListChildren(6, false));
        assertThat(tell(new Listed(6, List.of(BEFORE, OWN)))).isEmpty();
        assertThat(tell(new NodeDeleted(4))).containsExactly(new Admitted(OWN, 33, SESSION));
    }

    @Test
    void aShortParticipationDoesNotWatchItsOwnNode() {
        tell(new SessionUp(SESSION));
        tell(new Start());
        tell(new Created(1, OWN, 33, SESSION));
        assertThat(tell(new Listed(2, List.of(LONG_BEFORE, BEFORE, OWN))))
                .containsExactly(new WatchNode(3, BEFORE, false), new WatchNode(4, LONG_BEFORE, false));
        tell(new NodeSeen(3, 22, 0xF));
        assertThat(tell(new NodeMissing(4))).containsExactly(new ListChildren(5, false));
        tell(new Listed(5, List.of(BEFORE, OWN)));
        assertThat(tell(new NodeDeleted(3))).containsExactly(new Admitted(OWN, 33, SESSION));
        assertThat(tell(new OwnWatchDue())).containsExactly(new WatchNode(6, OWN, false));
        assertThat(tell(new NodeMissing(6))).containsExactly(new HoldLost(LostReason.NODE_DELETED), new Finished());
    }

    /**
     * No second listing is needed if the predecessor leaves while one is in flight. A server answers in order, so the
     * reply reflects every change reported before it.
     */
    @Test
    void theEndOfThePredecessorDuringAListNeedsNoOtherList() {
        waitBehind(LONG_BEFORE, BEFORE);
        assertThat(tell(new NodeDeleted(5))).containsExactly(new ListChildren(6, false));
        assertThat(tell(new NodeDeleted(4))).isEmpty();
        assertThat(tell(new Listed(6, List.of(OWN)))).containsExactly(new Admitted(OWN, 33, SESSION));
    }

    /**
     * A listing that still shows a deleted predecessor is stale. It can come from a lagging server to which the client
     * has reconnected.
     */
    @Test
    void aListWithADeletedPredecessorIsOutdated() {
        waitBehind(LONG_BEFORE, BEFORE);
        tell(new NodeDeleted(5));
        tell(new NodeDeleted(4));
        assertThat(tell(new Listed(6, List.of(BEFORE, OWN)))).containsExactly(new WatchNode(7, BEFORE, false));
        assertThat(tell(new NodeMissing(7))).containsExactly(new Admitted(OWN, 33, SESSION));
    }

    @Test
    void aFailedListIsRepeatedAfterTheEndOfThePredecessor() {
        waitBehind(LONG_BEFORE, BEFORE);
        tell(new NodeDeleted(5));
        tell(new NodeDeleted(4));
        assertThat(tell(new Failed(6, NodeFailure.TRANSIENT))).containsExactly(new Pause(7, 1));
        assertThat(tell(new PauseOver(7))).containsExactly(new ListChildren(8, false));
        assertThat(tell(new Listed(8, List.of(OWN)))).containsExactly(new Admitted(OWN, 33, SESSION));
    }

    @Test
    void theWatchOnTheSecondPredecessorIsOptional() {
        waitBehind(LONG_BEFORE, BEFORE);
        assertThat(tell(new Failed(5, NodeFailure.REFUSED))).isEmpty();
        assertThat(tell(new NodeDeleted(4))).containsExactly(new ListChildren(6, false));
    }

    @Test
    void anObstacleMayVanishBetweenListAndWatch() {
        start();
        tell(new Created(1, OWN, 33, SESSION));
        tell(new Listed(2, List.of(LONG_BEFORE, BEFORE, OWN)));
        assertThat(tell(new NodeMissing(4))).containsExactly(new ListChildren(6, false));
        assertThat(tell(new Listed(6, List.of(OWN)))).containsExactly(new Admitted(OWN, 33, SESSION));
    }

    @Test
    void missingParentsAreCreated() {
        start();
        assertThat(tell(new Failed(1, NodeFailure.CONFLICT))).containsExactly(new CreateParents(3));
        assertThat(tell(new Failed(2, NodeFailure.CONFLICT))).isEmpty();
        assertThat(tell(new ContentionInput.ParentsCreated(3)))
                .containsExactly(new CreateNode(4, FIRST_ID, null), new ListChildren(5, false));
    }

    /** CURATOR-45, 18, 79: the server created the node, and the client received no reply. */
    @Test
    void aNodeOfUnknownCreationIsAdopted() {
        start();
        assertThat(tell(new SessionDown())).isEmpty();
        assertThat(tell(new Failed(1, NodeFailure.OUTCOME_UNKNOWN))).isEmpty();
        assertThat(tell(new SessionUp(SESSION))).containsExactly(new ListChildren(3, true));
        assertThat(tell(new Listed(3, List.of(OWN)))).containsExactly(new WatchNode(4, OWN, false));
        assertThat(tell(new NodeSeen(4, 33, SESSION))).containsExactly(new ListChildren(5, false));
        assertThat(tell(new Listed(5, List.of(OWN)))).containsExactly(new Admitted(OWN, 33, SESSION));
    }

    @Test
    void aCreationThatNeverHappenedIsRepeatedUnderAnotherId() {
        start();
        tell(new Failed(1, NodeFailure.OUTCOME_UNKNOWN));
        assertThat(tell(new Listed(3, List.of(BEFORE))))
                .containsExactly(new CreateNode(4, SECOND_ID, null), new ListChildren(5, false));
    }

    /** In python-zk/kazoo#732, a caller gave up while the create was in flight, and the znode was left behind. */
    @Test
    void givingUpDuringTheCreationRemovesTheNodeAfterwards() {
        start();
        assertThat(tell(new Abandon(NotAdmittedReason.TIMEOUT))).containsExactly(new GaveUp(NotAdmittedReason.TIMEOUT));
        assertThat(tell(new Created(1, OWN, 33, SESSION))).containsExactly(new RemoveNode(3, OWN));
        assertThat(tell(new Failed(3, NodeFailure.CONFLICT))).containsExactly(new Finished());
    }

    /** CURATOR-18, 45 and 79: the client treated a successful create as failed, and the znode stayed. */
    @Test
    void givingUpDuringAnUnknownCreationResolvesAndRemovesIt() {
        start();
        tell(new SessionDown());
        tell(new Failed(1, NodeFailure.OUTCOME_UNKNOWN));
        assertThat(tell(new Abandon(NotAdmittedReason.TIMEOUT))).containsExactly(new GaveUp(NotAdmittedReason.TIMEOUT));
        assertThat(tell(new SessionUp(SESSION))).containsExactly(new ListChildren(3, true));
        assertThat(tell(new Listed(3, List.of(BEFORE, OWN)))).containsExactly(new RemoveNode(4, OWN));
    }

    /** CURATOR-678: a release during a broken connection wedged the lock. */
    @Test
    void aReleaseOutlastsBrokenConnections() {
        hold();
        tell(new SessionDown());
        assertThat(tell(new Abandon(NotAdmittedReason.CANCELLED))).isEmpty();
        assertThat(tell(new SessionUp(SESSION))).containsExactly(new RemoveNode(4, OWN));
        tell(new SessionDown());
        assertThat(tell(new Failed(4, NodeFailure.OUTCOME_UNKNOWN))).isEmpty();
        assertThat(tell(new SessionUp(SESSION))).containsExactly(new RemoveNode(5, OWN));
        assertThat(tell(new Failed(5, NodeFailure.TRANSIENT))).containsExactly(new Pause(6, 1));
        assertThat(tell(new PauseOver(6))).containsExactly(new RemoveNode(7, OWN));
        assertThat(tell(new Removed(7))).containsExactly(new Finished());
    }

    @Test
    void aReleaseEndsWithTheSession() {
        hold();
        tell(new SessionDown());
        tell(new Abandon(NotAdmittedReason.CANCELLED));
        assertThat(tell(new SessionLost(SESSION))).containsExactly(new Finished());
    }

    @Test
    void aHolderKeepsHoldingWithoutAConnectionAndThenRereadsItsNode() {
        hold();
        assertThat(tell(new SessionDown())).isEmpty();
        assertThat(tell(new SessionUp(SESSION))).containsExactly(new WatchNode(4, OWN, false));
        assertThat(tell(new NodeMissing(4))).containsExactly(new HoldLost(LostReason.NODE_DELETED), new Finished());
    }

    @Test
    void aParticipantAdmittedWithoutAConnectionRereadsItsNode() {
        tell(new SessionUp(SESSION));
        tell(new Start());
        tell(new Created(1, OWN, 33, SESSION));
        tell(new SessionDown());
        assertThat(tell(new Listed(2, List.of(OWN)))).containsExactly(new Admitted(OWN, 33, SESSION));
        assertThat(tell(new SessionUp(SESSION))).containsExactly(new WatchNode(3, OWN, false));
    }

    @Test
    void suspendedIsHeldAgainOnlyAfterTheSameNodeWasSeen() {
        hold();
        tell(new SessionDown());
        assertThat(tell(new LeaseExpiring())).containsExactly(new HoldSuspended());
        assertThat(tell(new NodeSeen(3, 33, SESSION))).isEmpty();
        assertThat(tell(new SessionUp(SESSION))).containsExactly(new WatchNode(4, OWN, true));
        assertThat(tell(new NodeSeen(4, 33, SESSION))).containsExactly(new HoldResumed());
    }

    /** CURATOR-498 and similar ones: the client mistook a znode of its previous session for its own. */
    @Test
    void aNodeOfAnotherSessionOrCreationIsNotTheOwnOne() {
        hold();
        tell(new SessionDown());
        tell(new SessionUp(SESSION));
        assertThat(tell(new NodeSeen(4, 34, SESSION)))
                .containsExactly(new HoldLost(LostReason.NODE_REPLACED), new Finished());
    }

    /**
     * A znode that belongs to a lost session must not count, even if the reply to its create arrives after the next
     * session has begun.
     */
    @Test
    void aCreationUnderAFormerSessionDoesNotCount() {
        start();
        tell(new SessionLost(SESSION));
        assertThat(tell(new SessionUp(NEXT_SESSION))).isEmpty();
        assertThat(tell(new Created(1, OWN, 33, SESSION)))
                .containsExactly(new CreateNode(3, SECOND_ID, null), new ListChildren(4, false));
        assertThat(tell(new Listed(2, List.of(OWN)))).isEmpty();
    }

    /** CURATOR-498 and 696: a latch accepted a znode of its former session, so there were two leaders. */
    @Test
    void anAdoptedNodeOfAFormerSessionDoesNotCount() {
        start();
        tell(new Failed(1, NodeFailure.OUTCOME_UNKNOWN));
        tell(new Listed(3, List.of(OWN)));
        assertThat(tell(new NodeSeen(4, 33, NEXT_SESSION)))
                .containsExactly(new CreateNode(5, SECOND_ID, null), new ListChildren(6, false));
    }

    @Test
    void aLostSessionIsALossForGood() {
        hold();
        tell(new SessionDown());
        assertThat(tell(new SessionLost(SESSION)))
                .containsExactly(new HoldLost(LostReason.SESSION_LOST), new Finished());
        assertThat(tell(new SessionUp(NEXT_SESSION))).isEmpty();
    }

    @Test
    void aNewSessionWithoutNewsOfTheLossIsALossToo() {
        hold();
        assertThat(tell(new SessionUp(NEXT_SESSION)))
                .containsExactly(new HoldLost(LostReason.SESSION_LOST), new Finished());
    }

    /** CURATOR-498, 620, 652, 653 and 696: a late callback made a second leader after a reconnection. */
    @Test
    void newsOfAnEarlierSessionAreIgnored() {
        hold();
        assertThat(tell(new SessionLost(0x9))).isEmpty();
    }

    /** In etcd-io/etcd#19597 and #11456, a participant without a session continued to wait, or was admitted. */
    @Test
    void aWaiterQueuesUpAgainUnderItsNewSession() {
        waitBehind(BEFORE);
        tell(new SessionDown());
        assertThat(tell(new SessionLost(SESSION))).isEmpty();
        assertThat(tell(new NodeDeleted(4))).isEmpty();
        assertThat(tell(new SessionUp(NEXT_SESSION)))
                .containsExactly(new CreateNode(5, SECOND_ID, null), new ListChildren(6, false));
        assertThat(tell(new Created(5, SECOND_ID + "0000000009", 99, NEXT_SESSION)))
                .isEmpty();
        assertThat(tell(new Listed(6, List.of(OWN, SECOND_ID + "0000000009")))).contains(new WatchNode(8, OWN, false));
    }

    /** In python-zk/kazoo#170 and #282, a participant missed an event while it was disconnected, and waited forever. */
    @Test
    void aWaiterLooksAgainAfterAReconnection() {
        waitBehind(BEFORE);
        tell(new SessionDown());
        assertThat(tell(new NodeDeleted(4))).isEmpty();
        assertThat(tell(new SessionUp(SESSION)))
                .containsExactly(new WatchNode(5, OWN, false), new WatchNode(6, BEFORE, false));
        tell(new NodeSeen(5, 33, SESSION));
        assertThat(tell(new NodeMissing(6))).containsExactly(new Admitted(OWN, 33, SESSION));
    }

    /** CURATOR-171: an instance whose node was deleted continued as leader. */
    @Test
    void aHolderLosesADeletedNode() {
        hold();
        assertThat(tell(new NodeDeleted(3))).containsExactly(new HoldLost(LostReason.NODE_DELETED), new Finished());
    }

    @Test
    void aChangedNodeIsReadAndWatchedAgain() {
        hold();
        assertThat(tell(new ContentionInput.NodeChanged(3))).containsExactly(new WatchNode(4, OWN, false));
        assertThat(tell(new ContentionInput.NodeChanged(3))).isEmpty();
    }

    @Test
    void anEndingLeaseIsCheckedAfterASync() {
        hold();
        assertThat(tell(new LeaseExpiring())).containsExactly(new HoldSuspended(), new WatchNode(4, OWN, true));
        assertThat(tell(new Failed(4, NodeFailure.TRANSIENT))).containsExactly(new Pause(5, 1));
        assertThat(tell(new PauseOver(5))).containsExactly(new WatchNode(6, OWN, true));
        assertThat(tell(new NodeSeen(6, 33, SESSION))).containsExactly(new HoldResumed());
    }

    @Test
    void aParticipantThatDoesNotWaitEndsAtOnce() {
        ContentionMachine impatient = new ContentionMachine(
                recorder, OwnNode.first(new UUID(7, 0), "lock-", null), AdmissionRule.MUTEX, false);
        List<ContentionOutput> out = new ArrayList<>();
        out.addAll(recorder.tell(impatient, new SessionUp(SESSION)));
        out.addAll(recorder.tell(impatient, new Start()));
        out.addAll(recorder.tell(impatient, new Created(1, OWN, 33, SESSION)));
        out.clear();
        out.addAll(recorder.tell(impatient, new Listed(2, List.of(BEFORE, OWN))));
        assertThat(out).containsExactly(new RemoveNode(3, OWN), new GaveUp(NotAdmittedReason.BUSY));
    }

    @Test
    void aRejectionEndsTheParticipation() {
        start();
        assertThat(tell(new Failed(1, NodeFailure.REFUSED)))
                .containsExactly(new GaveUp(NotAdmittedReason.REFUSED), new Finished());
    }

    @Test
    void aHolderWithoutReadAccessLosesItsNode() {
        hold();
        assertThat(tell(new Failed(3, NodeFailure.REFUSED)))
                .containsExactly(new HoldLost(LostReason.UNVERIFIABLE), new RemoveNode(4, OWN));
    }

    @Test
    void closingTheClientEndsEverything() {
        waitBehind(BEFORE);
        assertThat(tell(new ContentionInput.ClientClosed()))
                .containsExactly(new GaveUp(NotAdmittedReason.CLOSED), new Finished());
        assertThat(tell(new NodeDeleted(4))).isEmpty();
    }

    @Test
    void closingTheClientWhileHoldingIsALoss() {
        hold();
        assertThat(tell(new ContentionInput.ClientClosed()))
                .containsExactly(new HoldLost(LostReason.CLIENT_CLOSED), new Finished());
    }

    @Test
    void noCommandIsSentWithoutASession() {
        assertThat(tell(new Start())).isEmpty();
        assertThat(tell(new Abandon(NotAdmittedReason.TIMEOUT)))
                .containsExactly(new GaveUp(NotAdmittedReason.TIMEOUT), new Finished());
    }

    @Test
    void theOwnNodeIsWatchedOnlyInLongParticipations() {
        tell(new SessionUp(SESSION));
        tell(new Start());
        tell(new Created(1, OWN, 33, SESSION));
        assertThat(tell(new Listed(2, List.of(OWN)))).containsExactly(new Admitted(OWN, 33, SESSION));
        assertThat(tell(new OwnWatchDue())).containsExactly(new WatchNode(3, OWN, false));
        assertThat(tell(new OwnWatchDue())).isEmpty();
    }

    @Test
    void aLongWaitEndsOnlyAfterTheOwnNodeWasSeen() {
        tell(new SessionUp(SESSION));
        tell(new Start());
        tell(new Created(1, OWN, 33, SESSION));
        assertThat(tell(new Listed(2, List.of(BEFORE, OWN)))).containsExactly(new WatchNode(3, BEFORE, false));
        tell(new NodeSeen(3, 22, 0xF));
        assertThat(tell(new OwnWatchDue())).containsExactly(new WatchNode(4, OWN, false));
        assertThat(tell(new NodeDeleted(3))).containsExactly(new ListChildren(5, false));
    }

    @Test
    void theOwnNodeIsWatchedFirstAfterAReconnection() {
        tell(new SessionUp(SESSION));
        tell(new Start());
        tell(new Created(1, OWN, 33, SESSION));
        tell(new Listed(2, List.of(BEFORE, OWN)));
        tell(new ContentionInput.SessionDown());
        assertThat(tell(new SessionUp(SESSION)))
                .containsExactly(new WatchNode(4, OWN, false), new WatchNode(5, BEFORE, false));
    }

    /**
     * After its own znode changes, a participant must read it again before it is admitted, because no watch would
     * report a deletion in the meantime.
     */
    @Test
    void aChangedOwnNodeIsReadBeforeTheAdmission() {
        waitBehind(BEFORE);
        assertThat(tell(new ContentionInput.NodeChanged(3))).containsExactly(new WatchNode(5, OWN, false));
        assertThat(tell(new NodeDeleted(4))).containsExactly(new ListChildren(6, false));
        assertThat(tell(new NodeMissing(5))).contains(new CreateNode(7, SECOND_ID, null));
    }

    @Test
    void aHolderReceivesARequestForRevocationOnce() {
        hold();
        tell(new ContentionInput.NodeChanged(3));
        assertThat(tell(new NodeSeen(4, 33, SESSION, true))).containsExactly(new RevocationRequested());
        tell(new ContentionInput.NodeChanged(4));
        assertThat(tell(new NodeSeen(5, 33, SESSION, true))).isEmpty();
    }

    @Test
    void aWaitingParticipantReceivesTheRequestWhenItHolds() {
        waitBehind(BEFORE);
        tell(new ContentionInput.NodeChanged(3));
        assertThat(tell(new NodeSeen(5, 33, SESSION, true))).isEmpty();
        assertThat(tell(new NodeDeleted(4))).containsExactly(new Admitted(OWN, 33, SESSION), new RevocationRequested());
    }

    @Test
    void aPlaceIsTakenOverWhileItsNodeExists() {
        String replaced = "_c_x-__WRIT__0000000002";
        ContentionMachine reader = new ContentionMachine(
                recorder,
                OwnNode.first(new UUID(7, 0), "__READ__", replaced),
                AdmissionRule.readerBehind(replaced),
                true);
        String name = "_c_00000000-0000-0007-0000-000000000000-__READ__0000000002";
        List<ContentionOutput> out = new ArrayList<>();
        out.addAll(recorder.tell(reader, new SessionUp(SESSION)));
        out.addAll(recorder.tell(reader, new Start()));
        assertThat(out).containsExactly(new CreateNode(1, name, replaced), new ListChildren(2, false));
        out.clear();
        out.addAll(recorder.tell(reader, new Created(1, name, 33, SESSION)));
        out.addAll(recorder.tell(reader, new Listed(2, List.of(replaced, name, "_c_x-__WRIT__0000000003"))));
        assertThat(out).containsExactly(new Admitted(name, 33, SESSION));
    }

    @Test
    void aPlaceWhoseNodeHasGoneIsNotTakenOver() {
        String replaced = "_c_x-__WRIT__0000000002";
        ContentionMachine reader = new ContentionMachine(
                recorder,
                OwnNode.first(new UUID(7, 0), "__READ__", replaced),
                AdmissionRule.readerBehind(replaced),
                true);
        List<ContentionOutput> out = new ArrayList<>();
        out.addAll(recorder.tell(reader, new SessionUp(SESSION)));
        out.addAll(recorder.tell(reader, new Start()));
        out.clear();
        out.addAll(recorder.tell(reader, new Failed(1, NodeFailure.CONFLICT)));
        assertThat(out).containsExactly(new GaveUp(NotAdmittedReason.REPLACED_NODE_GONE), new Finished());
    }

    @Test
    void aChangedRuleIsJudgedAgain() {
        int[] limit = {1};
        ContentionMachine waiter = new ContentionMachine(
                recorder, OwnNode.first(new UUID(7, 0), "lock-", null), AdmissionRule.limited(() -> limit[0]), true);
        List<ContentionOutput> out = new ArrayList<>();
        out.addAll(recorder.tell(waiter, new SessionUp(SESSION)));
        out.addAll(recorder.tell(waiter, new Start()));
        out.addAll(recorder.tell(waiter, new Created(1, OWN, 33, SESSION)));
        out.clear();
        out.addAll(recorder.tell(waiter, new Listed(2, List.of(BEFORE, OWN))));
        assertThat(out).containsExactly(new ContentionOutput.WatchChildren(3));
        out.addAll(recorder.tell(waiter, new Listed(3, List.of(BEFORE, OWN))));
        limit[0] = 2;
        out.clear();
        out.addAll(recorder.tell(waiter, new ContentionInput.RuleChanged()));
        assertThat(out).containsExactly(new ListChildren(4, false));
        out.addAll(recorder.tell(waiter, new Listed(4, List.of(BEFORE, OWN))));
        assertThat(out).contains(new Admitted(OWN, 33, SESSION));
    }

    private List<ContentionOutput> start() {
        assertThat(tell(new SessionUp(SESSION))).isEmpty();
        assertThat(tell(new OwnWatchDue())).isEmpty();
        return tell(new Start());
    }

    /**
     * If the predecessor belonged to the same session, its deletion requires another listing. Closing a session deletes
     * all its znodes in one transaction, and the events arrive in any order.
     */
    @Test
    void theEndOfAParticipantOfTheSameSessionNeedsAnotherList() {
        waitBehind(BEFORE);
        tell(new NodeSeen(4, 22, SESSION));
        assertThat(tell(new NodeDeleted(4))).containsExactly(new ListChildren(5, false));
        assertThat(tell(new NodeDeleted(3))).doesNotHaveAnyElementsOfTypes(Admitted.class);
    }

    @Test
    void aCrowdListsOnlyAfterTheReplyToTheCreate() {
        recorder.crowded = true;
        assertThat(start()).containsExactly(new CreateNode(1, FIRST_ID, null));
        assertThat(tell(new Created(1, OWN, 33, SESSION))).containsExactly(new ListChildren(2, false));
    }

    @Test
    void aShortLeaseDelaysTheAdmission() {
        comeFirstWithAShortLease();
        assertThat(tell(new NodeSeen(3, 33, SESSION, true))).containsExactly(new WatchNode(4, OWN, true));
        recorder.leaseSufficient = true;
        assertThat(tell(new NodeSeen(4, 33, SESSION, true)))
                .containsExactly(new Admitted(OWN, 33, SESSION), new RevocationRequested());
    }

    @Test
    void aShortLeaseProlongsASuspension() {
        hold();
        recorder.leaseSufficient = false;
        tell(new LeaseExpiring());
        assertThat(tell(new NodeSeen(4, 33, SESSION))).containsExactly(new WatchNode(5, OWN, true));
        recorder.leaseSufficient = true;
        assertThat(tell(new NodeSeen(5, 33, SESSION))).containsExactly(new HoldResumed());
    }

    @Test
    void aDelayedAdmissionCanTimeOut() {
        comeFirstWithAShortLease();
        assertThat(tell(new Abandon(NotAdmittedReason.TIMEOUT)))
                .containsExactly(new RemoveNode(4, OWN), new GaveUp(NotAdmittedReason.TIMEOUT));
    }

    @Test
    void aDelayedAdmissionFailsWhenTheClientIsClosed() {
        comeFirstWithAShortLease();
        assertThat(tell(new ContentionInput.ClientClosed()))
                .containsExactly(new GaveUp(NotAdmittedReason.CLOSED), new Finished());
    }

    private void comeFirstWithAShortLease() {
        recorder.leaseSufficient = false;
        start();
        tell(new Created(1, OWN, 33, SESSION));
        assertThat(tell(new Listed(2, List.of(OWN)))).containsExactly(new WatchNode(3, OWN, true));
    }

    /** Drives the state machine until the participant holds the lock. The watch on its own znode gets ticket 3. */
    private void hold() {
        start();
        tell(new Created(1, OWN, 33, SESSION));
        tell(new Listed(2, List.of(OWN)));
        tell(new NodeSeen(3, 33, SESSION));
    }

    /**
     * Drives the state machine until the participant waits behind the given ones. The watch on its own znode gets
     * ticket 3, and the watch on its predecessor ticket 4.
     */
    private void waitBehind(String... others) {
        start();
        tell(new Created(1, OWN, 33, SESSION));
        List<String> names = new ArrayList<>(List.of(others));
        names.add(OWN);
        List<ContentionOutput> watches = new ArrayList<>();
        watches.add(new WatchNode(3, OWN, false));
        watches.add(new WatchNode(4, others[others.length - 1], false));
        if (others.length > 1) {
            watches.add(new WatchNode(5, others[others.length - 2], false));
        }
        assertThat(tell(new Listed(2, names))).isEqualTo(watches);
        tell(new NodeSeen(3, 33, SESSION));
        tell(new NodeSeen(4, 22, 0xF));
    }

    private List<ContentionOutput> tell(ContentionInput input) {
        return recorder.tell(participant, input);
    }
}
