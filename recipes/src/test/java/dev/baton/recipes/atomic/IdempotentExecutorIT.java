package dev.baton.recipes.atomic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.data.Acl;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.ReplyBlackhole;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import dev.baton.testing.harness.RealBackEnd;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.OpCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the thread that runs a task, the lifetime of results, and the errors for results that the client cannot store.
 */
class IdempotentExecutorIT extends RecipeSuite {
    /**
     * A task must be able to send a request and wait for the reply. That would deadlock if it ran on the callback
     * thread, which delivers replies.
     */
    @ParameterizedTest
    @OnBackEnds
    void workMayWaitForAnswers(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        IdempotentExecutor.Result result = IdempotentExecutor.on(client, path).run("k", LIMIT, token -> {
            client.createAsync(path + "/done", bytes("")).join();
            return CompletableFuture.completedFuture(bytes("done"));
        });
        assertThat(text(result.value())).isEqualTo("done");
    }

    /** Starts a call and returns when its task has begun. The client has little time to store the result. */
    private CompletableFuture<IdempotentExecutor.Result> begun(BatonClient client, CompletableFuture<byte[]> work)
            throws Exception {
        CompletableFuture<Long> begun = new CompletableFuture<>();
        CompletableFuture<IdempotentExecutor.Result> call = IdempotentExecutor.on(client, path)
                .runAsync("k", Duration.ofSeconds(2), token -> {
                    begun.complete(token);
                    return work;
                });
        get(begun);
        return call;
    }

    /**
     * If the call times out before the client reconnects, nothing was sent, so it must report that the result was not
     * stored.
     */
    @ParameterizedTest
    @OnBackEnds
    void aResultThatCannotBeStoredInTimeIsSaidToBeLost(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        CompletableFuture<byte[]> work = new CompletableFuture<>();
        CompletableFuture<IdempotentExecutor.Result> call = begun(client, work);
        cut(link, client);
        work.complete(bytes("late"));
        assertThatThrownBy(() -> get(call))
                .cause()
                .isInstanceOfSatisfying(
                        BatonException.class,
                        error -> assertThat(error.applied()).isEqualTo(Applied.NO));
        link.heal();
        assertThat(get(IdempotentExecutor.on(client, path).getResultAsync("k"))).isEmpty();
    }

    /**
     * Storing the first result needs a parent znode. The call must report a timeout if the reply to the creation of
     * that parent does not arrive in time.
     */
    @ParameterizedTest
    @OnBackEnds
    void aResultWithoutAPlaceInTimeIsLate(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        ReplyBlackhole blackhole = new ReplyBlackhole(link, OpCode.CREATE_CONTAINER, path + "/results");
        BatonClient client = client(link, LONG_SESSION, blackhole);
        CompletableFuture<IdempotentExecutor.Result> call =
                begun(client, CompletableFuture.completedFuture(bytes("late")));
        assertThatThrownBy(() -> get(call)).hasCauseInstanceOf(DeadlineExceededException.class);
        blackhole.end();
        assertThat(get(IdempotentExecutor.on(client, path).getResultAsync("k"))).isEmpty();
    }

    /** If the call times out before the reply arrives, it must not claim that the result was not stored. */
    @ParameterizedTest
    @OnBackEnds
    void aResultThatMayBeStoredIsNotSaidToBeLost(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        CompletableFuture<byte[]> work = new CompletableFuture<>();
        CompletableFuture<IdempotentExecutor.Result> call = begun(client, work);
        get(client.createAsync(path + "/results", bytes("")));
        link.hold(Direction.TO_CLIENT);
        work.complete(bytes("there"));
        assertThatThrownBy(() -> get(call)).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(text(get(IdempotentExecutor.on(observer(kind), path).getResultAsync("k"))
                        .orElseThrow()))
                .isEqualTo("there");
        link.heal();
    }

    @Test
    void resultsAreForgottenWhenTheirTimeIsOver() throws Exception {
        IdempotentExecutor executor =
                IdempotentExecutor.on(client(RealBackEnd.BATON), path).withTimeToLive(Duration.ofMillis(500));
        IdempotentExecutor.Task task = token -> CompletableFuture.completedFuture(bytes(String.valueOf(token)));
        // On a busy machine, the result can expire between the two runs.
        await("a replay").atMost(LIMIT).untilAsserted(() -> {
            IdempotentExecutor.Result first = executor.run("k", LIMIT, task);
            assertThat(executor.run("k", LIMIT, task).value()).isEqualTo(first.value());
        });
        await("forgotten")
                .atMost(LIMIT)
                .until(() -> get(executor.getResultAsync("k")).isEmpty());
        assertThat(executor.run("k", LIMIT, task).replayed()).isFalse();
    }

    /** Results must still be stored if TTL znodes are disabled, as they are by default in Apache ZooKeeper. */
    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    void resultsStayWhereTheServerCannotForget(ServerProduct kind) throws Exception {
        ServerUnderTest server =
                closing(kind.server(ServerSettings.forSuites().withConfig("extendedTypesEnabled", "false")));
        server.start();
        IdempotentExecutor executor = IdempotentExecutor.on(client(server.connectString(), LONG_SESSION), path)
                .withTimeToLive(Duration.ofMinutes(1));
        IdempotentExecutor.Result first =
                executor.run("k", LIMIT, token -> CompletableFuture.completedFuture(bytes("x")));
        assertThat(first.replayed()).isFalse();
        assertThat(get(executor.getResultAsync("k"))).contains(bytes("x"));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aRunReportsThatItMayNotCreateTheParentOfItsResult(BackEnd kind) {
        BatonClient client = client(kind);
        client.create(path + "/locks", null, CreateOptions.DEFAULT.withParents());
        client.setAcl(path, Acl.READ_ONLY);

        assertThatThrownBy(() -> IdempotentExecutor.on(client, path)
                        .run("key", LIMIT, token -> CompletableFuture.completedFuture(bytes("receipt"))))
                .isInstanceOf(NoAuthException.class);
    }
}
