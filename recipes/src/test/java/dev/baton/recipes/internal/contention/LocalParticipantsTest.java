package dev.baton.recipes.internal.contention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LocalParticipantsTest {
    private static final String FIRST = "_c_a-lock-0000000001";
    private static final String SECOND = "_c_b-lock-0000000002";
    private static final String STRANGER = "_c_s-lock-0000000003";

    private final LocalParticipants participants = new LocalParticipants(Runnable::run);
    private final List<String> told = new ArrayList<>();
    private final LocalParticipants.Follower listener = recordIn(told);

    private static LocalParticipants.Follower recordIn(List<String> events) {
        return (ticket, deleted) -> events.add((deleted ? "deleted " : "abandoned ") + ticket);
    }

    private void standing(String... names) {
        for (String name : names) {
            participants.appeared(name);
        }
    }

    @Test
    void reportsARemovalOnce() {
        standing(FIRST, SECOND);
        assertThat(participants.follow(FIRST, 7, listener)).isTrue();
        assertThat(told).isEmpty();

        participants.removed(FIRST);
        participants.removed(FIRST);

        assertThat(told).containsExactly("deleted 7");
    }

    @Test
    void followersAskTheServerAboutAnAbandonedNode() {
        standing(FIRST, SECOND);
        participants.follow(FIRST, 7, listener);

        participants.abandoned(FIRST);

        assertThat(told).containsExactly("abandoned 7");
        assertThat(participants.follow(FIRST, 8, listener)).isFalse();
    }

    /**
     * Waiting participants are notified in a later task. Direct calls would nest, because each notified participant may
     * notify others in turn.
     */
    @Test
    void callsFollowersOnTheEventLoop() {
        Queue<Runnable> loop = new ArrayDeque<>();
        LocalParticipants later = new LocalParticipants(loop::add);
        later.appeared(FIRST);
        later.follow(FIRST, 7, listener);

        later.removed(FIRST);
        assertThat(told).isEmpty();
        loop.remove().run();

        assertThat(told).containsExactly("deleted 7");
    }

    /**
     * A waiting participant registers again with a new request ticket after each reconnection, and must be notified
     * with the latest one.
     */
    @Test
    void reportsTheLatestTicketOfAFollower() {
        standing(FIRST);
        participants.follow(FIRST, 7, listener);
        participants.follow(FIRST, 8, listener);

        participants.removed(FIRST);

        assertThat(told).containsExactly("deleted 8");
    }

    @Test
    void reportsNothingAfterUnfollow() {
        standing(FIRST);
        participants.follow(FIRST, 7, listener);
        List<String> other = new ArrayList<>();
        participants.follow(FIRST, 9, recordIn(other));

        participants.unfollow(FIRST, listener);
        participants.removed(FIRST);

        assertThat(told).isEmpty();
        assertThat(other).containsExactly("deleted 9");
    }

    @Test
    void doesNotFollowNodesOfOtherClients() {
        standing(FIRST);

        assertThat(participants.follow(STRANGER, 7, listener)).isFalse();
    }

    @Test
    void belongToOneClientAndOneNode() {
        try (BatonClient client = BatonClient.connect("127.0.0.1:1");
                BatonClient other = BatonClient.connect("127.0.0.1:1")) {
            LocalParticipants here = join(client, "/a/lock");

            assertThat(join(client, "/a/lock")).isSameAs(here);
            assertThat(join(client.withTimeout(Duration.ofSeconds(1)), "/a/lock"))
                    .isSameAs(here);
            assertThat(join(client.namespace("/a"), "/lock")).isSameAs(here);
            assertThat(join(client.namespace("/b"), "/a/lock")).isNotSameAs(here);
            assertThat(join(client, "/other")).isNotSameAs(here);
            assertThat(join(other, "/a/lock")).isNotSameAs(here);
        }
    }

    private static LocalParticipants join(BatonClient client, String parent) {
        RecipeContext context = RecipeContext.of(client);
        return CompletableFuture.supplyAsync(() -> LocalParticipants.join(context, parent, null), context::execute)
                .join();
    }
}
