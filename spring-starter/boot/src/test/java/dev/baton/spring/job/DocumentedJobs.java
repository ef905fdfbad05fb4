package dev.baton.spring.job;

/** The example of {@code docs/spring/jobs.md} that operates a job, which the build compiles. */
class DocumentedJobs {
    // tag::page[]
    void operate(BatonJobRegistry jobs) {
        jobs.get("report").runNow(); // one instance runs it as soon as no other run is in progress
        jobs.get("report").cancel(); // interrupts the current run, wherever it is
        jobs.get("report").pause(); // on all instances, also after a restart
        jobs.get("report").resume();
    }
    // end::page[]
}
