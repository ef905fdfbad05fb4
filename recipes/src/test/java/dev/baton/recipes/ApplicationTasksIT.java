package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.OnBackEnds;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.params.ParameterizedTest;

/** Tasks are ordinary application code, which calls JDBC or HTTP and throws their checked exceptions. */
class ApplicationTasksIT extends RecipeSuite {
    private static final SQLException FAILURE = new SQLException("the database is down");

    private static boolean query() throws SQLException {
        throw FAILURE;
    }

    /** Compiles only if the task's own exception type is passed on, because nothing here declares {@code Exception}. */
    private void queryUnder(Mutex lock) throws SQLException, InterruptedException {
        lock.withLock(LIMIT, held -> query());
    }

    private void queryUnder(MultiLock locks) throws SQLException, InterruptedException {
        locks.withLock(LIMIT, held -> query());
    }

    @ParameterizedTest
    @OnBackEnds
    void theExceptionOfALockedTaskReachesTheCaller(BackEnd on) {
        Mutex mutex = Mutex.on(client(on), path);

        assertThatThrownBy(() -> queryUnder(mutex)).isSameAs(FAILURE);
        assertThatThrownBy(() -> queryUnder(MultiLock.of(List.of(mutex)))).isSameAs(FAILURE);

        awaitChildren(on, path, 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void aCancelledTaskReportsTheLossInsteadOfItsException(BackEnd on) throws Exception {
        LockHandle handle = Mutex.on(client(on), path).acquire(LIMIT);

        assertThatThrownBy(() -> handle.run(held -> {
                    held.onCancel(() -> {
                        throw new IOException("the socket is already closed");
                    });
                    handle.release();
                    assertThatThrownBy(new CountDownLatch(1)::await).isInstanceOf(InterruptedException.class);
                    assertThatThrownBy(held::requireHeld).hasMessageContaining("the task was cancelled");
                    return query();
                }))
                .isInstanceOf(LockLostException.class)
                .cause()
                .isSameAs(FAILURE);
    }

    @ParameterizedTest
    @OnBackEnds
    void aLeaderWhoseTaskThrowsResigns(BackEnd on) throws Exception {
        CompletableFuture<Leadership> led = new CompletableFuture<>();
        closing(LeaderLatch.on(client(on), path).runWhileLeader(leadership -> {
            led.complete(leadership);
            query();
        }));

        assertThat(get(get(led).ended())).isEqualTo(EndReason.RESIGNED);
    }

    @ParameterizedTest
    @OnBackEnds
    void theHistoryHasTheExceptionOfAJob(BackEnd on) {
        ScheduledJob job = closing(DistributedScheduler.on(client(on), path, "one")
                .schedule("job", Duration.ofDays(1000), run -> query()));
        job.runNow();

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(job.history()).anySatisfy(run -> {
                    assertThat(run.outcome()).isEqualTo(JobOutcome.FAILED);
                    assertThat(run.message()).isEqualTo(FAILURE.toString());
                }));
    }

    @ParameterizedTest
    @OnBackEnds
    void anInterruptThatTheSchedulerDidNotCauseIsLogged(BackEnd on) {
        CapturedLog log = closing(new CapturedLog(ScheduledJob.class));
        ScheduledJob job =
                closing(DistributedScheduler.on(client(on), path, "one").schedule("job", Duration.ofDays(1000), run -> {
                    throw new InterruptedException("not by the scheduler");
                }));
        job.runNow();

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(log.warningsWith(path))
                        .anyMatch(line -> line.contains("InterruptedException: not by the scheduler")));
    }

    @ParameterizedTest
    @OnBackEnds
    void aHealthCheckThatThrowsGivesUpTheLock(BackEnd on) throws Exception {
        CompletableFuture<Boolean> acquired = new CompletableFuture<>();
        HealthCheck check = HealthCheck.polling(() -> !acquired.isDone() || query(), Duration.ofMillis(10));
        LockHandle handle = Mutex.on(client(on), path, LockOptions.DEFAULT.withHealthCheck(check))
                .acquire(LIMIT);

        acquired.complete(true);

        assertThat(get(handle.lost())).isEqualTo(LostReason.UNHEALTHY);
    }
}
