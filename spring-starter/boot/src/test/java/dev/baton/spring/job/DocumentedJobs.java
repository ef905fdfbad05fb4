package dev.baton.spring.job;

import dev.baton.recipes.scheduler.JobContext;
import dev.baton.spring.annotation.ClusterScheduled;
import java.time.Instant;
import reactor.core.publisher.Mono;

/** The jobs of {@code docs/how-to/use-spring-boot.md}, which the build compiles. */
abstract class DocumentedJobs {
    // tag::page[]
    @ClusterScheduled(name = "report", cron = "0 6 * * *", maxAttempts = "3", backoff = "1m", timeout = "10m")
    public Mono<Void> report(JobContext run) { // the parameter is optional
        return sendReport(run.due()); // the run lasts until the Mono completes
    }

    void operate(BatonJobRegistry jobs) {
        jobs.get("report").runNow(); // one instance runs it as soon as no other run is in progress
        jobs.get("report").cancel(); // interrupts the current run, wherever it is
        jobs.get("report").pause(); // on all instances, also after a restart
        jobs.get("report").resume();
    }
    // end::page[]

    abstract Mono<Void> sendReport(Instant due);
}
