package dev.baton.cli.job;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Color;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobRun;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists, triggers, cancels, pauses and resumes scheduled jobs. */
@Command(
        name = "jobs",
        description = {
            "Lists, triggers, cancels, pauses and resumes scheduled jobs.",
            "Pausing and resuming apply to all instances of a job."
        },
        footer = {
            "",
            "Examples:",
            "  baton jobs",
            "  baton jobs /scopes/shop/jobs/clean-up",
            "  baton jobs run /scopes/shop/jobs/clean-up",
            "  baton jobs cancel /scopes/shop/jobs/clean-up",
            "  baton jobs pause /scopes/shop/jobs/clean-up"
        })
public final class JobsCommand implements Callable<Integer> {
    private static final String JOB_HELP = "The job's path, as listed by 'baton jobs'.";

    private final BatonCommand baton;

    @Parameters(
            paramLabel = "PATH",
            arity = "0..1",
            description = "A job, to show its history too, or an ancestor of jobs. Default: /jobs and /scopes.")
    private @Nullable String root;

    public JobsCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        BatonClient client = baton.client();
        List<String> roots = JobRow.roots(root);
        JobRow.Listing listing = JobRow.find(client, roots);
        Optional<JobRow> chosen = listing.rows().stream()
                .filter(row -> row.job().path().equals(root))
                .findFirst();
        if (chosen.isPresent()) {
            baton.printer().print(JobRow.table().field("history", JobRow::history), listing.rows());
            printHistory(HistoryRow.of(chosen.get().job()));
        } else if (!listing.rows().isEmpty() || listing.refused().isEmpty()) {
            baton.printer().print(JobRow.table(), listing.rows());
        }
        listing.damaged().forEach(job -> baton.output().printNote("Cannot parse the state of the job " + job + "."));
        Subtree.requireNone(listing.refused());
        if (!listing.damaged().isEmpty()) {
            return ExitCode.FAILED;
        }
        if (listing.rows().isEmpty()) {
            baton.output()
                    .printNote(
                            root != null && client.exists(root).isEmpty()
                                    ? "No jobs found: " + root + " does not exist."
                                    : "There is no job at or below " + String.join(" or ", roots) + ".");
        }
        return ExitCode.OK;
    }

    private void printHistory(List<HistoryRow> history) {
        Printer printer = baton.printer();
        if (printer.format() != OutputFormat.TABLE || history.isEmpty()) {
            return;
        }
        printer.printLine(Color.NONE, "");
        printer.print(HistoryRow.table(), history);
        for (HistoryRow row : history) {
            JobRun run = row.run();
            if (run != null && !run.stackTrace().isEmpty()) {
                printer.printLine(Color.NONE, "");
                printer.printLine(Color.NONE, "The run of " + row.shortTime() + " failed on " + run.instance() + ":");
                // Indent the lines, so that they cannot pass for this command's own.
                run.stackTrace().lines().forEach(line -> printer.printLine(Color.NONE, "  " + line));
            }
        }
    }

    @Command(
            name = "run",
            description = "Triggers one run, even if the job is paused. It starts once no other run is in progress.")
    int run(@Parameters(paramLabel = "JOB", description = JOB_HELP) String path) throws InterruptedException {
        JobInspector inspector = JobInspector.on(baton.client());
        // Count the instances first, so that the command cannot fail after it has triggered the job.
        int instances = inspector.instanceCount(path);
        boolean accepted = inspector.job(path).runNow();
        baton.printer()
                .print(
                        accepted ? "Requested a run of " + path + "." : "A run of " + path + " is already waiting.",
                        Map.of("job", path, "accepted", accepted, "instances", instances));
        if (instances == 0) {
            baton.output().printNote("No instance of the job is up. The first one that starts will run it.");
        }
        return ExitCode.OK;
    }

    @Command(
            name = "cancel",
            description = "Interrupts the current run, or drops its pending retry. Later runs are not affected.")
    int cancel(@Parameters(paramLabel = "JOB", description = JOB_HELP) String path) throws InterruptedException {
        boolean accepted = JobInspector.on(baton.client()).job(path).cancel();
        baton.printer()
                .print(
                        accepted ? "Cancelled the current run of " + path + "." : path + " has no run left to cancel.",
                        Map.of("job", path, "accepted", accepted));
        return ExitCode.OK;
    }

    @Command(
            name = "pause",
            description = "Suspends scheduled runs until the job is resumed. A run in progress continues.")
    int pause(@Parameters(paramLabel = "JOB", description = JOB_HELP) String path) throws InterruptedException {
        Optional<JobRun> running =
                JobInspector.on(baton.client()).job(path).pause().running();
        baton.printer()
                .print("Paused " + path + ".", Map.of("job", path, "paused", true, "running", running.isPresent()));
        running.ifPresent(run ->
                baton.output().printNote("The current run on " + Printer.oneLine(run.instance()) + " continues."));
        return ExitCode.OK;
    }

    @Command(
            name = "resume",
            description = "Resumes a job at its next scheduled time. Runs missed while it was paused are skipped.")
    int resume(@Parameters(paramLabel = "JOB", description = JOB_HELP) String path) throws InterruptedException {
        JobInspector.on(baton.client()).job(path).resume();
        baton.printer().print("Resumed " + path + ".", Map.of("job", path, "paused", false));
        return ExitCode.OK;
    }
}
