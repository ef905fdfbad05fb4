package dev.baton.recipes.internal.queue.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.internal.queue.delivery.Command.DeleteTicket;
import dev.baton.recipes.internal.queue.delivery.Command.FindTickets;
import dev.baton.recipes.internal.queue.delivery.Command.Wake;
import dev.baton.recipes.internal.queue.delivery.WaitingLine.Turn;
import dev.baton.recipes.internal.queue.layout.ItemNote;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the line of the client "me". The test plays the server, the clock and the other clients. */
class WaitingLineTest {
    private final QueueIndex index = new QueueIndex(Comparator.naturalOrder(), 1, List.of(), List.of(), List.of(), 0);
    private final Server server = new Server();

    // System.nanoTime() can have any value, so let the clock overflow during the tests.
    private long now = Long.MAX_VALUE - 1_000;
    private long wakeAt;
    private final WaitingLine line = new WaitingLine("me", () -> index, now, this::execute);

    private static final class Server {
        final List<String> tickets = new ArrayList<>();
        int creations;
        NodeFailure failure;

        String add(String prefix) {
            String name = prefix + String.format(Locale.ROOT, "%010d", creations++);
            tickets.add(name);
            return name;
        }
    }

    private void execute(Command command) {
        switch (command) {
            case Wake wake -> wakeAt = wake.atNanos();
            case DeleteTicket ticket -> server.tickets.remove(ticket.name());
            case FindTickets _ -> line.found(server.tickets);
            default -> throw new AssertionError(command);
        }
    }

    /** Adjusts the line, answers its request, and returns the number of tickets that it has asked for. */
    private int adjust(int calls, int soon, boolean current) {
        List<String> prefixes = line.adjust(calls, soon, Integer.MAX_VALUE, current);
        if (server.failure == null) {
            line.created(prefixes.stream().map(server::add).toList());
        } else if (!prefixes.isEmpty()) {
            if (server.failure == NodeFailure.OUTCOME_UNKNOWN) {
                prefixes.forEach(server::add);
            }
            line.notCreated(prefixes.size(), server.failure, /* alone= */ true);
        }
        return prefixes.size();
    }

    private void adjust(int calls, boolean current) {
        adjust(calls, 0, current);
    }

    private Turn nextTurn() {
        return line.nextTurns(1, Integer.MAX_VALUE, item -> true).stream()
                .findFirst()
                .orElse(null);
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
        Turn turn = nextTurn();
        assertThat(turn).isNotNull();
        index.setReserved(turn.item(), true);
        return turn;
    }

    /** Advances the clock to the time that the line has asked for. */
    private Duration sleep() {
        Duration slept = Duration.ofNanos(wakeAt - now);
        now = wakeAt;
        line.setTime(now);
        return slept;
    }

    private List<String> clientsInLine() {
        return server.tickets.stream()
                .map(name -> name.substring(0, name.indexOf('-')))
                .toList();
    }

    /** Acknowledges the item of one quick handler, and returns the number of tickets that this has created. */
    private int acknowledge() {
        return adjust(0, 1, true);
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
        adjust(1, true);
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
        adjust(1, true);
        joins("y");
        adjust(2, true);
        put("a");
        assertThat(nextTurn()).isNull();

        put("b", "c", "d", "e");

        assertThat(takeTurn()).isEqualTo(new Turn("b", server.tickets.get(1)));
        assertThat(takeTurn()).isEqualTo(new Turn("d", server.tickets.get(3)));
        assertThat(nextTurn()).isNull();
    }

    @Test
    void noTurnBeginsBetweenTheEventsOfAnotherClientsClaim() {
        String rival = joins("x");
        adjust(1, true);
        put("a", "b");

        beginsClaim(rival, "a");
        assertThat(nextTurn()).isNull();
        endsClaim("a");

        assertThat(takeTurn().item()).isEqualTo("b");
    }

    @Test
    void aClaimWhoseLastEventNeverArrivesDoesNotStopTheLine() {
        put("a");
        beginsClaim(joins("x"), "a");
        adjust(1, true);

        sleep();

        assertThat(takeTurn().item()).isEqualTo("a");
    }

    @Test
    void aDeadClientCostsOneTurnHoweverManyTicketsItHas() {
        joins("dead");
        joins("dead");
        put("a");
        adjust(1, true);
        assertThat(nextTurn()).isNull();

        assertThat(sleep()).isEqualTo(Duration.ofMillis(500));
        adjust(1, true);

        assertThat(takeTurn().item()).isEqualTo("a");
    }

    @Test
    void aClientKeepsItsPlaceWhileThereIsNothingToClaim() {
        joins("x");
        adjust(1, true);
        line.setTime(now + Duration.ofHours(1).toNanos());

        put("a");
        adjust(1, true);

        assertThat(nextTurn()).isNull();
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

        adjust(1, true);

        assertThat(takeTurn().item()).isEqualTo("a");
    }

    @Test
    void aTicketThatTheOthersIgnoreIsReplaced() {
        adjust(1, true);
        String ignored = server.tickets.get(0);
        put("a", "b", "c");

        for (int i = 0; i < 3; i++) {
            assertThat(takeTurn().ticket()).isEqualTo(ignored);
            line.endTurn(ignored, /* lostRace= */ true);
        }
        adjust(1, true);

        assertThat(server.tickets).hasSize(1).doesNotContain(ignored);
    }

    private void putRetry(String item, String... yielders) {
        put(item);
        index.advanceTo(1);
        index.setNote(ItemNote.parse(new ItemNote(item, 1, 1, List.of(yielders)).name()), true);
    }

    @Test
    void aClientYieldsARetryWithoutGivingUpItsPlaces() {
        adjust(64, true);
        joins("x");
        List<String> before = List.copyOf(server.tickets);
        putRetry("a", "me");

        adjust(64, true);

        assertThat(nextTurn()).isNull();
        assertThat(server.tickets).isEqualTo(before);
        put("b");
        assertThat(takeTurn()).isEqualTo(new Turn("b", before.get(0)));
    }

    @Test
    void aRetryThatNobodyTakesReturnsToItsYielder() {
        adjust(1, true);
        putRetry("a", "me");
        assertThat(nextTurn()).isNull();

        index.advanceTo(index.firstScheduled().dueMillis());

        assertThat(takeTurn().item()).isEqualTo("a");
        assertThat(index.firstScheduled()).isNull();
    }

    @Test
    void aRetryPassesOverTheTicketsOfItsYielders() {
        joins("x");
        joins("y");
        joins("x");
        adjust(2, true);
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
        adjust(1, true);

        put("b");

        assertThat(nextTurn()).isNull();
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
            adjust(1, true);
            adjust(0, true);
        }
        assertThat(server.creations).isOne();

        sleep();
        adjust(0, true);

        assertThat(server.tickets).isEmpty();
    }

    @Test
    void ticketsAreBoundedAndDeletedOnClose() {
        adjust(10_000, true);
        assertThat(server.tickets).hasSize(64);

        line.close();
        adjust(0, false);

        assertThat(server.tickets).isEmpty();
    }

    @Test
    void oneDecisionPairsAllTicketsWithinTheReach() {
        for (int calls = 1; calls <= 3; calls++) {
            joins("x");
            adjust(calls, true);
        }
        put("a", "b", "c", "d", "e", "f");

        assertThat(line.nextTurns(3, 5, item -> true)).extracting(Turn::item).containsExactly("b", "d");
    }

    @Test
    void aCallWaitsForTheTicketThatIsOnItsWay() {
        assertThat(line.adjust(1, 0, 1, true)).hasSize(1);
        put("a", "b");

        assertThat(line.adjust(1, 0, 1, true)).isEmpty();
        assertThat(nextTurn()).isNull();
        assertThat(line.nextTurns(2, 2, item -> true)).containsExactly(new Turn("a", null));
    }

    @Test
    void inAContendedBacklogACallFindsASpareTicketAndTheLastOneIsUsedUp() {
        contendFor(20);

        for (int i = 1; i < 20; i++) {
            assertThat(acknowledge()).as("spares before item %d", i).isEqualTo(i < 4 ? 1 : 0);
            adjust(1, true);
            assertThat(claim()).isEqualTo("item" + (100 + i));
        }

        assertThat(server.creations).isEqualTo(20);
    }

    @Test
    void aSpareTicketOutlastsASlowClaim() {
        contendFor(100);
        adjust(0, 2, true);
        takeTurn();
        adjust(0, true);

        sleep();
        adjust(0, true);

        assertThat(server.tickets).hasSize(2);
    }

    @Test
    void aSlowHandlerLosesItsSpareTicket() {
        contendFor(100);
        acknowledge();
        adjust(0, true);
        assertThat(server.tickets).hasSize(1);

        sleep();
        adjust(0, true);

        assertThat(server.tickets).isEmpty();
    }

    @Test
    void aSpareTicketThatTheOthersHaveLeftBehindIsDeleted() {
        contendFor(100);
        acknowledge();

        for (int i = 0; i < 10; i++) {
            beginsClaim(joins("busy"), "b" + i);
            endsClaim("b" + i);
            index.setClaim("b" + i, false);
        }
        adjust(0, true);

        assertThat(server.tickets).isEmpty();
    }

    @Test
    void ticketsWhoseRepliesWereLostAreUsed() {
        server.failure = NodeFailure.OUTCOME_UNKNOWN;
        adjust(1, true);
        put("a");
        assertThat(takeTurn().ticket()).isEqualTo(server.tickets.getFirst());
    }

    @Test
    void aClientThatCannotCreateTicketsStillGetsItemsAndTriesAgainLater() {
        joins("x");
        server.failure = NodeFailure.REFUSED;
        adjust(1, true);
        put("a");
        assertThat(takeTurn()).isEqualTo(new Turn("a", null));

        server.failure = null;
        adjust(1, true);
        assertThat(clientsInLine()).containsExactly("x");
        sleep();
        adjust(1, true);

        assertThat(clientsInLine()).containsExactly("x", "me");
    }
}
