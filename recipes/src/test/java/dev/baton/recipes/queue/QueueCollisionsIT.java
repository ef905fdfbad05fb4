package dev.baton.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.internal.queue.layout.ItemCodec;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests queues whose paths are among the znodes that a work queue keeps beside its own. */
class QueueCollisionsIT extends RecipeSuite {
    private static final List<String> SUFFIXES = List.of("-claims", "-state", "-dead", "-state/waiters", "-state/3");

    private BatonClient client;

    private WorkQueue<String> queue(String at) {
        return closing(WorkQueue.on(client, at, DataCodec.utf8(), WorkQueueOptions.DEFAULT.withMaxAttempts(1)));
    }

    private SimpleQueue<String> simpleQueue(String at) {
        return closing(SimpleQueue.on(client, at, DataCodec.utf8()));
    }

    private static void assertWorks(WorkQueue<String> queue) throws InterruptedException {
        queue.put("item");
        queue.take(LIMIT).ack();
    }

    private static void assertRefused(String refused, String other, ThrowingCallable... calls) {
        for (ThrowingCallable call : calls) {
            assertThatIllegalStateException()
                    .isThrownBy(call)
                    .withMessageContainingAll(refused + " collides with the queue " + other + ",", "another path");
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aQueueAmongTheZnodesOfAWorkQueueIsRefused(BackEnd on) throws Exception {
        client = client(on);
        WorkQueue<String> owner = queue(path);
        owner.putAll(List.of("dead", "held"));
        assertRefused(path + "-dead", path, () -> queue(path + "-dead").put("before any consumer"));
        owner.take(LIMIT).fail(new IllegalStateException("boom"));
        WorkItem<String> held = owner.take(LIMIT);

        for (String suffix : SUFFIXES) {
            WorkQueue<String> work = queue(path + suffix);
            SimpleQueue<String> simple = simpleQueue(path + suffix);
            assertRefused(path + suffix, path, () -> work.put("x"), work::poll, () -> simple.put("x"), simple::poll);
            assertThat(client.exists(path + suffix + "-state")).isEmpty();
        }

        held.ack();
        assertRefused(path + "-dead", path, () -> queue(path + "-dead").put("while it is empty"));
        assertThat(owner.deadLetters()).hasSize(1);
        assertWorks(queue(path));
        assertWorks(queue(path + "-deadline"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aWorkQueueThatWouldKeepItsZnodesInAnotherQueueIsRefused(BackEnd on) throws Exception {
        client = client(on);
        for (String suffix : SUFFIXES) {
            String late = path + "/" + SUFFIXES.indexOf(suffix);
            WorkQueue<String> refused = queue(late);
            queue(late + suffix).put("item");
            assertRefused(late, late + suffix, () -> refused.put("x"), refused::poll);

            queue(late + suffix).take(LIMIT).ack();
            assertRefused(late, late + suffix, () -> refused.put("while it is empty"));
            assertThat(client.exists(late)).isEmpty();
            assertWorks(queue(late + suffix));
        }
        simpleQueue(path + "/simple-dead").put("item");
        assertRefused(path + "/simple", path + "/simple-dead", queue(path + "/simple")::poll);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aClaimPathMustNotBeAQueue(BackEnd on) throws Exception {
        client = client(on);
        queue(path + "/mails").put("item");
        WorkQueueOptions<Object> inMails = WorkQueueOptions.DEFAULT.withClaimPath(path + "/mails");
        assertRefused(
                path + "/orders",
                path + "/mails",
                closing(WorkQueue.on(client, path + "/orders", DataCodec.utf8(), inMails))::poll);

        // Curator's consumers hold claims, but have no state znode.
        client.create(
                path + "/locks/queue-0000000007",
                new byte[0],
                CreateOptions.of(CreateMode.EPHEMERAL).withParents());
        WorkQueueOptions<Object> inLocks = WorkQueueOptions.DEFAULT.withClaimPath(path + "/locks");
        assertWorks(closing(WorkQueue.on(client, path + "/orders", DataCodec.utf8(), inLocks)));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void onlyAWorkQueueReservesTheZnodesBesideIt(BackEnd on) throws Exception {
        client = client(on);
        client.create(path + "/order/17", bytes("data"), CreateOptions.DEFAULT.withParents());
        assertWorks(queue(path + "/order-state"));

        simpleQueue(path + "/simple").put("item");
        assertWorks(queue(path + "/simple-dead"));
        simpleQueue(path + "/simple").put("item");

        assertWorks(queue(path + "/.-state"));

        Acl writeOnly = new Acl(Perms.CREATE, AclId.ANYONE);
        client.create(path + "/secret", new byte[0], CreateOptions.DEFAULT.withAcl(List.of(writeOnly)));
        assertWorks(queue(path + "/secret-state"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aQueueThatAlreadyCollidesCanBeDrained(BackEnd on) throws Exception {
        client = client(on);
        assertWorks(queue(path));
        client.create(
                path + "-dead/queue-0000000000",
                ItemCodec.encode(bytes("stored"), "", ""),
                CreateOptions.DEFAULT.withParents());
        WorkQueue<String> colliding = queue(path + "-dead");

        WorkItem<String> item = colliding.take(LIMIT);
        assertThat(item.value()).isEqualTo("stored");
        assertRefused(path + "-dead", path, () -> colliding.put("new"));
        item.ack();
        assertWorks(queue(path));
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false, calm = true)
    void aQueueObjectChecksOnlyOnce(BackEnd on) throws Exception {
        List<String> requested = new CopyOnWriteArrayList<>();
        client = closing(BatonClient.connect(ClientOptions.of(on.connectString())
                .withSessionTimeout(LONG_SESSION)
                .withRequestListener((operation, at, nanos, error) -> requested.add(String.valueOf(at)))));
        // With this limit, every put reads the size.
        WorkQueue<String> lone = closing(
                WorkQueue.on(client, path + "-dead", DataCodec.utf8(), WorkQueueOptions.DEFAULT.withMaxItems(1)));
        assertWorks(lone);
        requested.clear();

        assertWorks(lone);

        assertThat(requested).isNotEmpty().doesNotContain(path, path + "-state");
    }
}
