package dev.baton.recipes.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests that partitions have one owner at a time with growing fencing tokens, and move only if necessary. */
class PartitionAssignerIT extends RecipeSuite {
    private static final List<String> PARTITIONS = List.of("p0", "p1", "p2", "p3", "p4", "p5");
    private static final Duration QUIET = Duration.ofMillis(150);

    /** Records the owner of each partition, and any violations in the order in which they occurred. */
    private static final class Board {
        final Map<String, String> owners = new ConcurrentHashMap<>();
        final Map<String, Long> tokens = new ConcurrentHashMap<>();
        final List<String> wrong = new ArrayList<>();

        synchronized void begin(String member, Partition partition) {
            String before = owners.put(partition.name(), member);
            Long last = tokens.put(partition.name(), partition.fencingToken());
            if (before != null || (last != null && last >= partition.fencingToken())) {
                wrong.add(member + " begins " + partition + " after " + before + " with " + last);
            }
        }

        synchronized void end(String member, Partition partition) {
            if (!owners.remove(partition.name(), member)) {
                wrong.add(member + " ends " + partition + " of " + owners.get(partition.name()));
            }
        }

        synchronized SortedMap<String, Integer> counts() {
            SortedMap<String, Integer> counts = new TreeMap<>();
            owners.values().forEach(owner -> counts.merge(owner, 1, Integer::sum));
            return counts;
        }
    }

    private static final class Worker implements PartitionListener {
        final Board board;
        final String id;
        volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

        Worker(Board board, String id) {
            this.board = board;
            this.id = id;
        }

        @Override
        public void onAssigned(Partition partition) {
            board.begin(id, partition);
        }

        @Override
        public CompletionStage<Void> onEnded(Partition partition, boolean lost) {
            return gate.thenRun(() -> board.end(id, partition));
        }
    }

    private PartitionAssigner join(BatonClient client, Worker worker) {
        PartitionAssignerOptions options =
                PartitionAssignerOptions.of(worker.id).withQuietPeriod(QUIET);
        return PartitionAssigner.join(client, path, PARTITIONS, options, worker);
    }

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void aPartitionMovesAfterItsOldOwnerHasEndedTheWork(BackEnd kind) throws Exception {
        Board board = new Board();
        Worker a = new Worker(board, "a");
        PartitionAssigner first = join(client(kind), a);
        await("all are a's").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 6)));
        Map<String, String> before = Map.copyOf(board.owners);
        CompletableFuture<Void> gate = new CompletableFuture<>();
        a.gate = gate;
        Worker b = new Worker(board, "b");
        PartitionAssigner second = join(client(kind), b);
        await("an assignment for both")
                .atMost(LIMIT)
                .until(() -> first.assignment().containsValue("b"));
        await("a must release three").atMost(LIMIT).until(() -> first.held().size() == 3);
        // Member a has not finished its work, so member b must wait.
        assertThat(board.owners).isEqualTo(before);
        assertThat(second.held()).isEmpty();
        gate.complete(null);
        await("half of them are b's").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 3, "b", 3)));
        assertThat(second.held()).hasSize(3).allMatch(Partition::isHeld);
        get(second.closeAsync());
        await("all are a's again").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 6)));
        get(first.closeAsync());
        assertThat(board.owners).isEmpty();
        assertThat(board.wrong).isEmpty();
        awaitChildren(kind, path + "/members", 0);
    }

    /** A member cannot release its claims while it is disconnected, so closing it must wait. */
    @ParameterizedTest
    @OnBackEnds
    void closeCompletesWhenAllClaimsAreReleased(BackEnd kind) throws Exception {
        Board board = new Board();
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        PartitionAssigner partitionAssigner = join(client, new Worker(board, "a"));
        await("all are a's").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 6)));
        cut(link, client);
        CompletableFuture<Void> closed = partitionAssigner.closeAsync();
        await("all work has ended").atMost(LIMIT).until(board.owners::isEmpty);
        assertThat(partitionAssigner.held()).isEmpty();
        assertThat(closed).isNotDone();
        link.heal();
        get(closed);
        for (String partition : PARTITIONS) {
            assertThat(children(kind, path + "/claims/" + partition)).isEmpty();
        }
    }

    /** A worker that has seen {@code isHeld()} turn false would otherwise never work on its partition again. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void workStopsWithTheLeaseAndStartsAgainIfTheSessionSurvives(BackEnd kind) throws Exception {
        Board board = new Board();
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_SUSPEND);
        PartitionAssigner assigner = closing(join(client, new Worker(board, "a")));
        await("all are a's").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 6)));
        long session = client.sessionId();
        List<Partition> before = assigner.held();

        cut(link, client);
        link.heal();
        awaitAnswer(client);
        assertThat(assigner.held()).as("after a short break").isEqualTo(before);

        cutUntilLeaseEnds(link, client);
        await("all work has ended").atMost(LIMIT).until(board.owners::isEmpty);
        link.heal();
        await("all are a's again").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 6)));
        assertThat(client.sessionId()).isEqualTo(session);
        assertThat(assigner.held()).hasSize(6).allMatch(Partition::isHeld);
        assertThat(board.wrong).isEmpty();
    }

    /** The members keep their partitions while the assignment is rewritten. */
    @ParameterizedTest
    @OnBackEnds
    void theLeaderWritesADeletedOrInvalidAssignmentAgain(BackEnd kind) throws Exception {
        Board board = new Board();
        PartitionAssigner first = closing(join(client(kind), new Worker(board, "a")));
        await("all are a's").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 6)));
        PartitionAssigner second = closing(join(client(kind), new Worker(board, "b")));
        await("halves").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 3, "b", 3)));
        Map<String, Long> tokens = Map.copyOf(board.tokens);
        String node = path + "/assignment";
        byte[] good = get(observer(kind).getDataAsync(node)).data();
        get(observer(kind).deleteAsync(node));
        await("written again")
                .atMost(LIMIT)
                .until(() -> get(observer(kind).existsAsync(node)).isPresent());
        assertThat(get(observer(kind).getDataAsync(node)).data()).isEqualTo(good);
        get(observer(kind).setDataAsync(node, bytes("junk")));
        await("junk replaced")
                .atMost(LIMIT)
                .until(() ->
                        Arrays.equals(get(observer(kind).getDataAsync(node)).data(), good));
        assertThat(board.tokens).isEqualTo(tokens);
        get(observer(kind).setDataAsync(node, bytes("{\"p0\":\"c\"}")));
        await("assigned to present members")
                .atMost(LIMIT)
                .until(() -> !new String(get(observer(kind).getDataAsync(node)).data(), StandardCharsets.UTF_8)
                        .contains("\"c\""));
        await("halves again").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 3, "b", 3)));
        assertThat(second.held()).hasSize(3);
        assertThat(board.wrong).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    @Tag("extended")
    void othersGetThePartitionsOfALostMemberWithLargerTokens(BackEnd kind) throws Exception {
        Board board = new Board();
        FaultProxy link = link(kind);
        BatonClient failing = client(link, SHORT_SESSION);
        Worker a = new Worker(board, "a");
        Worker b = new Worker(board, "b");
        PartitionAssigner first = closing(join(failing, a));
        PartitionAssigner second = closing(join(client(kind), b));
        await("halves").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 3, "b", 3)));
        Partition held = first.held().get(0);
        long token = held.fencingToken();
        link.refuse();
        link.cut();
        await("b takes over").atMost(LIMIT).until(() -> board.counts().equals(Map.of("b", 6)));
        assertThat(held.isHeld()).isFalse();
        assertThat(board.tokens.get(held.name())).isGreaterThan(token);
        assertThat(second.held()).hasSize(6);
        link.heal();
        await("a is back").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 3, "b", 3)));
        assertThat(board.wrong).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void theFieldsOfALaterReleaseSurviveARebalance(BackEnd kind) {
        String fields = "\"epoch\":7,\"weights\":{\"a\":2}";
        String node = path + "/assignment";
        observer(kind)
                .create(
                        node,
                        bytes("{\"p5\":\"a\",\"removed\":\"a\"," + fields + "}"),
                        CreateOptions.DEFAULT.withParents());
        Board board = new Board();

        PartitionAssigner member = closing(join(client(kind), new Worker(board, "a")));

        await("all are a's").atMost(LIMIT).until(() -> board.counts().equals(Map.of("a", 6)));
        assertThat(member.assignment()).hasSize(6);
        assertThat(observer(kind).getData(node).text()).contains(fields).doesNotContain("removed");
    }
}
