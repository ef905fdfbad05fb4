package dev.baton.samples.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.client.BatonClient;
import dev.baton.recipes.group.GroupMembership;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.GroupViewOptions;
import dev.baton.recipes.group.Partition;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.group.PartitionAssignerOptions;
import dev.baton.recipes.group.PartitionListener;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobControl;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.JobTask;
import dev.baton.recipes.scheduler.ScheduledJob;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Examples for the pages on groups, partitions and scheduled jobs, which show the code between the tags. */
final class GroupExamples {
    private final BatonClient client;

    GroupExamples(BatonClient client) {
        this.client = client;
    }

    GroupMembership group() {
        // tag::group[]
        ProcessGroup workers = ProcessGroup.on(client, "/groups/workers");
        GroupMembership mine = workers.join("worker-1", "10.0.0.7".getBytes(UTF_8));
        GroupView view = workers.view();
        view.addListener(members -> System.out.println(members.ids())); // the current members first, then each change
        // end::group[]
        return mine;
    }

    GroupView groupViews(ProcessGroup workers) {
        // tag::groupViews[]
        GroupViewOptions options = GroupViewOptions.DEFAULT.withoutData().withQuietPeriod(Duration.ofSeconds(2));
        GroupView view = workers.view(options);
        // end::groupViews[]
        return view;
    }

    PartitionAssigner partitioner() {
        // tag::partitioner[]
        PartitionListener worker = new PartitionListener() {
            @Override
            public void onAssigned(Partition partition) {
                start(partition.name(), partition.fencingToken()); // on another thread
            }

            @Override
            public CompletionStage<Void> onEnded(Partition partition, boolean lost) {
                return stop(partition.name()); // another member starts after this completes
            }
        };
        List<String> partitions = List.of("p0", "p1", "p2", "p3");
        PartitionAssigner assigner = PartitionAssigner.join(
                client, "/partitions/orders", partitions, PartitionAssignerOptions.of("worker-1"), worker);
        // end::partitioner[]
        return assigner;
    }

    ScheduledJob scheduler() {
        // tag::scheduler[]
        DistributedScheduler scheduler = DistributedScheduler.on(client, "/jobs", "pod-7");
        JobSpec nightly = JobSpec.of("nightly-report", "0 3 * * *", ZoneId.of("Europe/Berlin"));
        ScheduledJob job = scheduler.schedule(nightly, run -> System.out.println("report for " + run.due()));
        // end::scheduler[]
        return job;
    }

    ScheduledJob attempts(DistributedScheduler scheduler, JobTask sendBills) {
        // tag::attempts[]
        JobSpec billing = JobSpec.of("billing", "0 4 * * *", ZoneId.of("Europe/Berlin"))
                .withMaxAttempts(5)
                .withBackoff(Duration.ofSeconds(30), Duration.ofMinutes(10))
                .withTimeout(Duration.ofHours(1));
        ScheduledJob job = scheduler.schedule(billing, sendBills);
        // end::attempts[]
        return job;
    }

    void operate() {
        // tag::operate[]
        JobControl report = JobInspector.on(client).job("/jobs/nightly-report"); // a ScheduledJob is one too
        report.runNow();
        report.cancel();
        report.pause();
        report.resume();
        // end::operate[]
    }

    void shutDown(ScheduledJob job) {
        // tag::shutdown[]
        job.close(Duration.ofSeconds(30)); // before you close the client
        // end::shutdown[]
    }

    private static void start(String partition, long fencingToken) {
        System.out.println("started " + partition + " with token " + fencingToken);
    }

    private static CompletionStage<Void> stop(String partition) {
        System.out.println("stopped " + partition);
        return CompletableFuture.completedFuture(null);
    }
}
