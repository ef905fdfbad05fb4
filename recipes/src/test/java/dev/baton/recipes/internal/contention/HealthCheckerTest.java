package dev.baton.recipes.internal.contention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.HealthCheck;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class HealthCheckerTest {
    private static final Duration SOON = Duration.ofMillis(5);
    private static final Duration LATE = Duration.ofHours(1);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final RecipeContext context = RecipeContext.withoutClient();
    private final AtomicInteger asked = new AtomicInteger();
    private final AtomicInteger ill = new AtomicInteger();
    private final AtomicInteger well = new AtomicInteger();
    private final AtomicReference<Thread> asking = new AtomicReference<>();

    private HealthChecker started(Predicate<HealthChecker> check, Duration timeout) {
        CompletableFuture<HealthChecker> self = new CompletableFuture<>();
        HealthChecker checker = new HealthChecker(
                context,
                HealthCheck.polling(
                                () -> {
                                    HealthChecker own = self.join();
                                    asked.incrementAndGet();
                                    boolean answer = check.test(own);
                                    asking.set(Thread.currentThread());
                                    return answer;
                                },
                                SOON)
                        .withTimeout(timeout),
                "a lock",
                healthy -> (healthy ? well : ill).incrementAndGet());
        context.execute(checker::start);
        self.complete(checker);
        return checker;
    }

    /** Waits until the check's result has been fully processed, which is the case once the checking thread is idle. */
    private void awaitWhatFollows() {
        await().atMost(LIMIT).until(() -> {
            Thread thread = asking.get();
            return thread != null
                    && (thread.getState() == Thread.State.TIMED_WAITING
                            || thread.getState() == Thread.State.TERMINATED);
        });
        CompletableFuture.runAsync(() -> {}, context::execute).join();
    }

    @Test
    void reportsEachResult() {
        HealthChecker checker = started(own -> asked.get() % 2 == 1, LATE);
        await().atMost(LIMIT).until(() -> well.get() > 2 && ill.get() > 2);
        context.execute(checker::stop);
    }

    @Test
    void anExceptionIsAFailure() {
        HealthChecker checker = started(
                own -> {
                    throw new AssertionError("on purpose");
                },
                LATE);
        await().atMost(LIMIT).until(() -> ill.get() > 0);
        context.execute(checker::stop);
        assertThat(well).hasValue(0);
    }

    @Test
    void neverRunsOnTheCallersThread() {
        AtomicReference<Thread> checking = new AtomicReference<>();
        HealthChecker checker = started(own -> checking.compareAndSet(null, Thread.currentThread()), LATE);
        await().atMost(LIMIT).until(() -> checking.get() != null);
        context.execute(checker::stop);
        assertThat(checking.get()).isNotSameAs(Thread.currentThread());
    }

    @Test
    void aTimeoutIsAFailureAndALateResultHasNoEffect() {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        HealthChecker checker = started(own -> asked.get() > 1 || answer.join(), SOON);
        // On a busy machine, the timeout can precede the check's first statement, so expect the two in either order.
        await().atMost(LIMIT).until(() -> asked.get() > 0 && ill.get() > 0);
        assertThat(asked).as("no second check begins while the first one hangs").hasValue(1);
        answer.complete(true);
        await("the next check").atMost(LIMIT).until(() -> asked.get() > 1);
        context.execute(checker::stop);
    }

    @Test
    void aStoppedCheckerReportsNothing() {
        started(
                own -> {
                    context.execute(own::stop);
                    return false;
                },
                LATE);
        awaitWhatFollows();
        assertThat(ill).hasValue(0);
    }

    /**
     * A hanging check must be interrupted after its timeout. Otherwise each lock with such a check would tie up a
     * thread.
     */
    @Test
    void aCheckThatHangsIsInterruptedAfterItsTimeout() {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        HealthChecker checker = started(own -> hang(interrupted), SOON);
        assertThat(interrupted).succeedsWithin(LIMIT);
        await().atMost(LIMIT).until(() -> ill.get() > 0);
        context.execute(checker::stop);
    }

    @Test
    void aCheckThatHangsIsInterruptedAfterAStop() {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        AtomicInteger illBefore = new AtomicInteger();
        started(
                own -> {
                    context.execute(own::stop);
                    illBefore.set(ill.get());
                    return hang(interrupted);
                },
                Duration.ofMillis(500));
        assertThat(interrupted).succeedsWithin(LIMIT);
        awaitWhatFollows();
        assertThat(ill).hasValue(illBefore.get());
    }

    private boolean hang(CompletableFuture<Boolean> interrupted) {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            interrupted.complete(true);
        }
        return false;
    }
}
