package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests job states with the fields and constants that a later release may add. */
class NewerJobStateIT extends RecipeSuite {
    private static final String FIELD = "\"pauses\":[{\"by\":\"ann\",\"at\":1.50}]";
    private static final String PAUSE = "{\"time\":1,\"paused\":true,\"by\":\"ann\"}";
    private static final String SKIPPED = run(2, "SKIPPED", "\"cost\":{\"cents\":2}");
    private static final String SAME_TIME = run(2, "DEFERRED", "\"cost\":null");
    private static final String DONE = run(1, "DONE", "\"cost\":1");

    private final String state = path + "/job/state";
    private final List<JobContext> runs = new CopyOnWriteArrayList<>();
    private BatonClient client;

    private static String run(long time, String outcome, String field) {
        return "{\"due\":" + time + ",\"started\":" + time + ",\"ended\":" + time + ",\"outcome\":\"" + outcome
                + "\",\"instance\":\"new\",\"token\":1,\"manual\":false,\"attempt\":1,\"message\":\""
                + "x".repeat(2_000) + "\"," + field + "}";
    }

    /** Stores a job that has long been due. */
    private void store(BackEnd on, String fields) {
        client = client(on);
        String json = "{\"cursor\":2," + fields + "," + FIELD + ",\"pauseHistory\":[" + PAUSE + "],\"lastSuccess\":"
                + DONE + ",\"history\":[" + SKIPPED + "," + SAME_TIME + "," + DONE + "]}";
        client.create(state, bytes(json), CreateOptions.DEFAULT.withParents());
    }

    private ScheduledJob schedule() {
        return closing(
                DistributedScheduler.on(client, path, "old").schedule("job", Duration.ofDays(10_000), runs::add));
    }

    private void assertNothingIsLost() {
        assertThat(client.getData(state).text()).contains(FIELD, PAUSE, SKIPPED + "," + SAME_TIME + "," + DONE);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void aPausedJobStaysPaused(BackEnd on) {
        store(on, "\"mode\":\"PAUSED\",\"schedule\":\"another\"");
        ScheduledJob job = schedule();

        await("a write").atMost(LIMIT).until(() -> client.getData(state).text().contains("every 10000d"));

        assertThat(job.status().paused()).isTrue();
        assertThat(runs).isEmpty();
        assertNothingIsLost();
        assertThat(client.getData(state).text()).contains("\"lastSuccess\":" + DONE);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void anActiveJobGoesOn(BackEnd on) {
        store(on, "\"mode\":\"ACTIVE\"");
        ScheduledJob job = schedule();

        await("a run").atMost(LIMIT).until(() -> client.getData(state).text().matches(".*Success[^}]*\"old\".*"));

        assertNothingIsLost();
        assertThat(job.history())
                .extracting(run -> run.outcome().name())
                .containsExactly("DONE", "UNKNOWN", "UNKNOWN", "DONE");
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void anOperatorLosesNothing(BackEnd on) {
        String running = "\"running\":" + run(3, "STOPPING", "\"progress\":50");
        store(on, "\"mode\":\"DISABLED\"," + running);
        JobControl job = JobInspector.on(client).job(path + "/job");

        job.runNow();
        job.cancel();

        assertThat(JobInspector.on(client).jobs(path))
                .extracting(JobStatus::paused)
                .containsExactly(true);
        assertThat(client.getData(state).text()).contains("\"mode\":\"DISABLED\"", running);

        job.pause();

        assertThat(client.getData(state).text()).contains("\"mode\":\"PAUSED\"", running);
        assertNothingIsLost();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void nothingRunsInAnUnknownModeUntilTheJobIsResumed(BackEnd on) {
        store(on, "\"mode\":\"DISABLED\",\"runRequested\":true,\"running\":" + run(3, "RUNNING", "\"progress\":50"));
        ScheduledJob job = schedule();

        // The instance takes the lock to record the abandoned run, and would start the next one before releasing it.
        await("a write").atMost(LIMIT).until(() -> !client.getData(state).text().contains("RUNNING"));
        awaitChildren(on, path + "/job/lock", 0);

        assertThat(runs).isEmpty();
        assertThat(client.getData(state).text()).contains("\"mode\":\"DISABLED\"", "ABANDONED", "\"progress\":50");

        job.resume();

        await("a run").atMost(LIMIT).until(() -> !runs.isEmpty());
        assertNothingIsLost();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true)
    void garbageIsStillReplaced(BackEnd on) {
        client = client(on);
        client.create(state, bytes("{\"mode\":\"JUNK\",\"leader\":1}"), CreateOptions.DEFAULT.withParents());
        schedule();

        await("a write").atMost(LIMIT).until(() -> client.getData(state).text().contains("ACTIVE"));

        assertThat(client.getData(state).text()).doesNotContain("leader");
    }
}
