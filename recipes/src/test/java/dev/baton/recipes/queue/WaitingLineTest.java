package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.recipes.queue.WaitingLine.Turn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the line of the client "me". The test plays the server, the clock and the other clients. */
class WaitingLineTest {
    private static final RuntimeException LOST_REPLY =
            new OutcomeUnknownException(new ErrorContext("create", "/queue", 0), "the reply was lost");

    private final QueueIndex index = new QueueIndex(Comparator.naturalOrder(), 1, List.of(), List.of(), List.of(), 0);
    private final Server server = new Server();

    // System.nanoTime() can have any value, so let the clock overflow during the tests.
    private long now = Long.MAX_VALUE - 1_000;
    private long wakeAt;
    private final WaitingLine line = new WaitingLine("me", server, () -> index, () -> now, time -> wakeAt = time);

    private static final class Server implements WaitingLine.Store {
        final List<String> tickets = new ArrayList<>();
        int creations;
        RuntimeException failure;

        String add(String prefix) {
            String name = prefix + String.format(Locale.ROOT, "%010d", creations++);
            tickets.add(name);
            return name;
        }

        @Override
        public CompletableFuture<String> create(String prefix) {
            if (failure == LOST_REPLY) {
                add(prefix);
            }
            return failure == null
                    ? CompletableFuture.completedFuture(add(prefix))
                    : CompletableFuture.failedFuture(failure);
        }

        @Override
        public CompletableFuture<?> delete(String name) {
            return CompletableFuture.completedFuture(tickets.remove(name));
        }

        @Override
        public CompletableFuture<List<String>> list() {
            return CompletableFuture.completedFuture(List.copyOf(tickets));
        }
    }

    private void put(String... items) {
        for (String item : items) {
            index.setItem(item, true);
        }
    }

    private String joins(String client) {
        String ticket = server.add(client + "-0-");
        line.ticketChanged(ticket, true);
        return ticket;
    }

    private void beginsClaim(String ticket, String item) {
        line.claimCreated(item + "-" + UUID.randomUUID());
        server.tickets.remove(ticket);
        line.ticketChanged(ticket, false);
    }

    private void endsClaim(String item) {
        index.setClaim(item, true);
        line.claimCreated(item);
    }

    private Turn takeTurn() {
        Turn turn = line.nextTurn(1, item -> true);
        assertThat(turn).isNotNull();
        index.setReserved(turn.item(), true);
        return turn;
    }

    /** Advances the clock to the time that the line has asked for. */
    private Duration sleep() {
        Duration slept = Duration.ofNanos(wakeAt - now);
        now = wakeAt;
        return slept;
    }

    private List<String> clientsInLine() {
        return server.tickets.stream()
                .map(name -> name.substring(0, name.indexOf('-')))
                .toList();
    }

    /** Acknowledges an item, and returns the number of tickets that this has created. */
    private int acknowledge() {
        int before = server.creations;
        line.joinWith(
                        prefixes -> CompletableFuture.completedFuture(
                                prefixes.stream().map(server::add).toList()),
                        0)
                .join();
        return server.creations - before;
    }

    /** Claims the next item, and returns it. */
    private String claim() {
        Turn turn = takeTurn();
        beginsClaim(turn.ticket(), turn.item());
        endsClaim(turn.item());
        line.endTurn(turn.ticket(), /* lostRace= */ false);
        return turn.item();
    }

    /** Puts items into a queue that has another consumer, and claims the first. */
    private void contendFor(int items) {
        for (int i = 0; i < items; i++) {
            put("item" + (100 + i));
        }
        endsClaim("other");
        line.adjust(1, true);
        claim();
    }

    @Test
    void aLoneConsumerWorksOffABacklogWithoutTickets() {
        put("a", "b");

        assertThat(takeTurn()).isEqualTo(new Turn("a", null));
        endsClaim("a");
        acknowledge();

        assertThat(takeTurn()).isEqualTo(new Turn("b", null));
        assertThat(server.creations).isZero();
        assertThat(line.hasOtherConsumers()).isFalse();
    }

    @Test
    void theNthTicketGetsTheNthItem() {
        joins("x");
        line.adjust(1, true);
        joins("y");
        line.adjust(2, true);
        put("a");
        assertThat(line.nextTurn(1, item -> true)).isNull();

        put("b", "c", "d", "e");

        assertThat(takeTurn()).isEqualTo(new Turn("b", server.tickets.get(1)));
        assertThat(takeTurn()).isEqualTo(new Turn("d", server.tickets.get(3)));
        assertThat(line.nextTurn(1, item -> true)).isNull();
    }

    @Test
    void noTurnBeginsBetweenTheEventsOfAnotherClientsClaim() {
        String rival = joins("x");
        line.adjust(1, true);
        put("a", "b");

        beginsClaim(rival, "a");
        assertThat(line.nextTurn(1, item -> true)).isNull();
        endsClaim("a");

        assertThat(takeTurn().item()).isEqualTo("b");
    }

    @Test
    void aClaimWhoseLastEventNeverArrivesDoesNotStopTheLine() {
        put("a");
        beginsClaim(joins("x"), "a");
        line.adjust(1, true);

        sleep();

        assertThat(takeTurn().item()).isEqualTo("a");
    }

    @Test
    void aDeadClientCostsOneTurnHoweverManyTicketsItHas() {
        joins("dead");
        joins("dead");
        put("a");
        line.adjust(1, true);
        assertThat(line.nextTurn(1, item -> true)).isNull();

        assertThat(sleep()).isEqualTo(Duration.ofMillis(500));
        line.adjust(1, true);

        assertThat(takeTurn().item()).isEqualTo("a");
    }

    @Test
    void aClientKeepsItsPlaceWhileThereIsNothingToClaim() {
        joins("x");
        line.adjust(1, true);
        now += Duration.ofHours(1).toNanos();

        put("a");
        line.adjust(1, true);

        assertThat(line.nextTurn(1, item -> true)).isNull();
    }

    @Test
    void aBusyQueueDoesNotWaitForAStalledClientsTurnToEnd() {
        joins("stalled");
        put("a");
        for (int i = 0; i < 5; i++) {
            beginsClaim(joins("busy"), "b" + i);
            endsClaim("b" + i);
            index.setClaim("b" + i, false);
        }

        line.adjust(1, true);

        assertThat(takeTurn().item()).isEqualTo("a");
    }

    @Test
    void aTicketThatTheOthersIgnoreIsReplaced() {
        line.adjust(1, true);
        String ignored = server.tickets.get(0);
        put("a", "b", "c");

        for (int i = 0; i < 3; i++) {
            assertThat(takeTurn().ticket()).isEqualTo(ignored);
            line.endTurn(ignored, /* lostRace= */ true);
        }
        line.adjust(1, true);

        assertThat(server.tickets).hasSize(1).doesNotContain(ignored);
    }

    private void putRetry(String item, String... yielders) {
        put(item);
        index.advanceTo(1);
        index.setNote(ItemNote.parse(new ItemNote(item, 1, 1, List.of(yielders)).name()), true);
    }

    @Test
    void aClientYieldsARetryWithoutGivingUpItsPlaces() {
        line.adjust(64, true);
        joins("x");
        List<String> before = List.copyOf(server.tickets);
        putRetry("a", "me");

        line.adjust(64, true);

        assertThat(line.nextTurn(1, item -> true)).isNull();
        assertThat(server.tickets).isEqualTo(before);
        put("b");
        assertThat(takeTurn()).isEqualTo(new Turn("b", before.get(0)));
    }

    @Test
    void aRetryThatNobodyTakesReturnsToItsYielder() {
        line.adjust(1, true);
        putRetry("a", "me");
        assertThat(line.nextTurn(1, item -> true)).isNull();

        index.advanceTo(index.firstScheduled().dueMillis());

        assertThat(takeTurn().item()).isEqualTo("a");
        assertThat(index.firstScheduled()).isNull();
    }

    @Test
    void aRetryPassesOverTheTicketsOfItsYielders() {
        joins("x");
        joins("y");
        joins("x");
        line.adjust(2, true);
        putRetry("a", "x", "y");
        put("b", "c", "d", "e");

        assertThat(takeTurn().item()).isEqualTo("a");
        assertThat(takeTurn().item()).isEqualTo("e");
    }

    @Test
    void aClientThatYieldsManyRetriesIsNotMistakenForAStalledOne() {
        joins("x");
        for (int i = 0; i < 10; i++) {
            putRetry("a" + i, "x");
            beginsClaim(joins("y"), "a" + i);
            endsClaim("a" + i);
            index.setItem("a" + i, false);
            index.setClaim("a" + i, false);
        }
        line.adjust(1, true);

        put("b");

        assertThat(line.nextTurn(1, item -> true)).isNull();
    }

    @Test
    void aRetryVisitsEveryWaitingClientBeforeItReturnsToOne() {
        assertThat(line.yieldersAfterFailure(List.of())).isEmpty();
        joins("x");
        joins("y");

        assertThat(line.yieldersAfterFailure(List.of("x"))).containsExactly("me", "x");
        assertThat(line.yieldersAfterFailure(List.of("y", "x"))).containsExactly("me");
        assertThat(line.yieldersAfterFailure(List.of("1 2 3 4 5 6 7 8".split(" "))))
                .hasSize(8);
    }

    @Test
    void pollingReusesItsTicketAndLeavesNoneBehind() {
        for (int i = 0; i < 10; i++) {
            line.adjust(1, true);
            line.adjust(0, true);
        }
        assertThat(server.creations).isOne();

        sleep();
        line.adjust(0, true);

        assertThat(server.tickets).isEmpty();
    }

    @Test
    void ticketsAreBoundedAndDeletedOnClose() {
        line.adjust(10_000, true);
        assertThat(server.tickets).hasSize(64);

        line.close();
        line.adjust(0, false);
        acknowledge();

        assertThat(server.tickets).isEmpty();
    }

    @Test
    void inAContendedQueueTheAcknowledgmentBringsTheNextTicket() {
        put("a", "b");
        endsClaim("a");
        assertThat(line.nextTurn(1, item -> true)).isNull();

        acknowledge();

        assertThat(takeTurn()).isEqualTo(new Turn("b", server.tickets.get(0)));
    }

    @Test
    void aCallWaitsForTheTicketThatItsAcknowledgmentBrings() {
        var unused = line.joinWith(prefixes -> new CompletableFuture<>(), 0);
        put("a", "b");

        line.adjust(1, true);

        assertThat(server.creations).isZero();
        assertThat(line.nextTurn(1, item -> true)).isNull();
        assertThat(line.nextTurn(2, item -> true)).isEqualTo(new Turn("a", null));
    }

    @Test
    void inAContendedBacklogACallFindsASpareTicketAndTheLastOneIsUsedUp() {
        contendFor(20);
        assertThat(acknowledge()).isEqualTo(2);
        claim();

        for (int i = 2; i < 20; i++) {
            boolean hasSpare = !server.tickets.isEmpty();
            assertThat(hasSpare).as("before item %d", i).isEqualTo(i < 5);
            acknowledge();
            assertThat(claim()).isEqualTo("item" + (100 + i));
        }

        assertThat(server.creations).isEqualTo(20);
    }

    @Test
    void acknowledgmentsThatOverlapDoNotCountOnTheSameSpareTicket() {
        contendFor(100);
        acknowledge();
        claim();
        List<Integer> carried = new ArrayList<>();

        for (int i = 0; i < 2; i++) {
            var unused = line.joinWith(
                    prefixes -> {
                        carried.add(prefixes.size());
                        return new CompletableFuture<>();
                    },
                    0);
        }

        assertThat(carried).containsExactly(1, 2);
    }

    @Test
    void aSpareTicketOutlastsASlowClaim() {
        contendFor(100);
        acknowledge();
        takeTurn();
        line.adjust(0, true);

        sleep();
        line.adjust(0, true);

        assertThat(server.tickets).hasSize(2);
    }

    @Test
    void aSlowHandlerLosesItsSpareTicketAndGetsNoOther() {
        contendFor(100);
        acknowledge();
        claim();
        line.adjust(0, true);
        assertThat(server.tickets).hasSize(1);

        sleep();
        line.adjust(0, true);

        assertThat(server.tickets).isEmpty();
        assertThat(acknowledge()).isOne();
    }

    @Test
    void aSpareTicketThatTheOthersHaveLeftBehindIsDeleted() {
        contendFor(100);
        acknowledge();
        claim();

        for (int i = 0; i < 10; i++) {
            beginsClaim(joins("busy"), "b" + i);
            endsClaim("b" + i);
            index.setClaim("b" + i, false);
        }
        line.adjust(0, true);

        assertThat(server.tickets).isEmpty();
    }

    @Test
    void ticketsWhoseRepliesWereLostAreUsed() {
        line.joinWith(
                        prefixes -> {
                            prefixes.forEach(server::add);
                            return CompletableFuture.completedFuture(List.of());
                        },
                        0)
                .join();
        put("a");
        assertThat(takeTurn().ticket()).isEqualTo(server.tickets.get(0));

        server.failure = LOST_REPLY;
        line.adjust(1, true);
        put("b");
        assertThat(takeTurn().ticket()).isEqualTo(server.tickets.get(1));
    }

    @Test
    void aClientThatCannotCreateTicketsStillGetsItemsAndTriesAgainLater() {
        joins("x");
        server.failure = new IllegalStateException("not permitted");
        line.adjust(1, true);
        put("a");
        assertThat(takeTurn()).isEqualTo(new Turn("a", null));

        server.failure = null;
        line.adjust(1, true);
        assertThat(clientsInLine()).containsExactly("x");
        sleep();
        line.adjust(1, true);

        assertThat(clientsInLine()).containsExactly("x", "me");
    }
}
