package dev.baton.recipes.internal.contention;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.data.Stat;
import dev.baton.recipes.LayoutMismatchException;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedListingsTest {
    private static final String FIRST = "_c_a-lock-0000000001";
    private static final String SECOND = "_c_b-lock-0000000002";
    private static final String STRANGER = "_c_s-lock-0000000003";
    private static final String LAST = "_c_d-lock-0000000004";

    private final BatonClient client = mock(BatonClient.class);
    private final Stat stat = mock(Stat.class);
    private final Queue<CompletableFuture<NodeChildren>> inFlight = new ArrayDeque<>();
    private int participants = 3;
    private final SharedListings listings = new SharedListings(Runnable::run, () -> participants);
    private ContentionSpec spec = spec("lock-", AdmissionRule.MUTEX);

    SharedListingsTest() {
        when(client.existsAsync(anyString())).thenReturn(completedFuture(Optional.of(stat)));
        when(client.getChildrenAsync("/lock")).then(call -> {
            CompletableFuture<NodeChildren> request = new CompletableFuture<>();
            inFlight.add(request);
            return request;
        });
    }

    @Test
    void aParticipantBehindTwoLocalOnesNeedsNoListing() {
        local(FIRST, SECOND, LAST);

        assertThat(list(LAST)).isCompletedWithValue(List.of(LAST, SECOND, FIRST));
    }

    @Test
    void localZnodesAloneNeverShowThatAParticipantIsFirstOrNext() {
        local(FIRST, SECOND);

        assertNeedsNewListing(FIRST);
        assertNeedsNewListing(SECOND);
    }

    @Test
    void anOldListingAdmitsOnlyAParticipantWhoseZnodeStillExists() {
        local(FIRST, SECOND);
        listed(SECOND, FIRST, STRANGER);
        assertThat(list(SECOND)).isCompletedWithValue(List.of(SECOND, FIRST));

        released(FIRST);
        assertThat(list(SECOND)).isCompletedWithValue(List.of(SECOND));

        when(client.existsAsync("/lock/" + SECOND)).thenReturn(completedFuture(Optional.empty()));
        assertThat(list(SECOND)).isCompletedWithValue(List.of());
    }

    @Test
    void aShortListingWithOtherClientsIsReusedOnlyAfterTheyHaveLeft() {
        local(SECOND, LAST);
        listed(SECOND, STRANGER, LAST);
        assertNeedsNewListing(LAST);

        listings.gone(STRANGER);

        assertThat(list(LAST)).isCompletedWithValue(List.of(LAST, SECOND));
    }

    /** An abandoned znode may exist for as long as the session does. */
    @Test
    void aListingWithAnAbandonedZnodeIsNotReused() {
        local(FIRST, SECOND);
        listed(FIRST, SECOND);

        listings.removeLocal(FIRST);

        assertNeedsNewListing(SECOND);
    }

    @Test
    void aListingThatIsOlderThanTheParticipantIsNotReused() {
        local(FIRST);
        listed(FIRST);
        local(LAST);

        assertNeedsNewListing(LAST);
    }

    @Test
    void aWriterThatMayHaveLeftAReaderInItsPlaceInvalidatesTheListing() {
        spec = spec(AdmissionRule.WRITER_LABEL, AdmissionRule.WRITER);
        String foreign = "_c_s-__WRIT__0000000001";
        String releasing = "_c_a-__WRIT__0000000002";
        String downgrading = "_c_b-__WRIT__0000000003";
        String last = "_c_c-__WRIT__0000000004";
        local(releasing, downgrading, last);

        listed(foreign, releasing, downgrading, last);
        listings.gone(foreign);
        assertNeedsNewListing(releasing);

        listed(releasing, downgrading, last);
        released(releasing);
        assertThat(list(downgrading)).isCompletedWithValue(List.of(downgrading));

        listings.downgrades(downgrading);
        released(downgrading);
        assertNeedsNewListing(last);
    }

    @Test
    void anElectionAlwaysGetsANewListing() {
        spec = spec("lock-", AdmissionRule.WRITER);
        local(FIRST, SECOND);
        listed(FIRST, SECOND);

        assertNeedsNewListing(SECOND);
    }

    @Test
    void aReusedListingIsCheckedForIncompatibleParticipants() {
        local(FIRST);
        listed(FIRST, "_c_s-latch-0000000002");

        assertThat(list(FIRST))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(LayoutMismatchException.class);
    }

    @Test
    void aCrowdSharesTheNextListingButNotTheOneInFlight() {
        participants = 100;
        var early = list(null);
        var late = List.of(list(null), list(null));
        assertThat(inFlight).hasSize(1);

        reply(FIRST);
        reply(FIRST, SECOND);

        assertThat(early).isCompletedWithValue(List.of(FIRST));
        late.forEach(answer -> assertThat(answer).isCompletedWithValue(List.of(FIRST, SECOND)));
        assertThat(inFlight).isEmpty();
    }

    private static ContentionSpec spec(String label, AdmissionRule rule) {
        return ContentionSpec.of("/lock", label, rule, true, Duration.ofMinutes(1));
    }

    private CompletableFuture<List<String>> list(String own) {
        return listings.list(client, spec, own, false).thenApply(SharedListings.Answer::names);
    }

    private void reply(String... children) {
        inFlight.remove().complete(new NodeChildren(List.of(children), stat));
    }

    private void listed(String... children) {
        var answer = list(null);
        reply(children);
        assertThat(answer).isDone();
    }

    private void local(String... names) {
        List.of(names).forEach(listings::addLocal);
    }

    private void released(String name) {
        listings.gone(name);
        listings.removeLocal(name);
    }

    private void assertNeedsNewListing(String own) {
        assertThat(list(own)).isNotDone();
        assertThat(inFlight).hasSize(1);
        inFlight.clear();
    }
}
