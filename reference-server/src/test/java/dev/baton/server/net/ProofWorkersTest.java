package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProofWorkersTest {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
    private final ProofWorkers workers = new ProofWorkers(Thread::new);
    private final CompletableFuture<String> provider = new CompletableFuture<>();
    private final List<String> started = new CopyOnWriteArrayList<>();

    private record Attempt(Channel channel, CompletableFuture<String> result) {}

    @AfterEach
    void stop() {
        provider.complete("");
        workers.close();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private Attempt attempt(String owner, String name) {
        Attempt attempt = new Attempt(loop.register(new LocalChannel()).channel(), new CompletableFuture<>());
        loop.submit(() -> workers.check(
                        attempt.channel(), owner, () -> started.add(name), provider::join, attempt.result()::complete))
                .syncUninterruptibly();
        return attempt;
    }

    @Test
    void retriesWaitForTheRunningAttemptAndOnlyTheLastOneRuns() throws Exception {
        attempt("impatient", "first").channel().close().sync();
        for (int i = 0; i < 20; i++) {
            attempt("impatient", "abandoned").channel().close().sync();
        }
        Attempt last = attempt("impatient", "last");
        attempt("other", "other");
        assertThat(started).containsExactly("first", "other");

        provider.complete("ok");

        assertThat(last.result().get()).isEqualTo("ok");
        assertThat(started).containsExactly("first", "other", "last");
    }

    @Test
    void aCheckStartsOnlyWhenAThreadIsFree() throws Exception {
        for (int i = 0; i < 20; i++) {
            attempt("client-" + i, "early");
        }
        Attempt late = attempt("late", "late");
        assertThat(started).doesNotContain("late");

        provider.complete("ok");

        assertThat(late.result().get()).isEqualTo("ok");
    }
}
