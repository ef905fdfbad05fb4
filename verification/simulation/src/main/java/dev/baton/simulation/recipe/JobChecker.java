package dev.baton.simulation.recipe;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.recipes.scheduler.MisfirePolicy;
import dev.baton.server.tree.Znode;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.instrument.SimulatedJdk;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rules of a scheduled job. It sees the runs, the calls of operators, and each committed state of the job.
 *
 * <ul>
 *   <li>No two runs overlap, unless the first has lost its session or outlived its grace period, and knows that it no
 *       longer holds the lock.
 *   <li>No scheduled time runs twice, except as {@link JobAttemptChecker} allows, and each attempt has a fencing token
 *       of its own.
 *   <li>No scheduled run starts between an acknowledged pause and the next resume.
 *   <li>Each accepted request starts exactly one manual run.
 *   <li>Only the schedule in force starts runs. A resume or a change of the schedule runs no time that has passed.
 *   <li>When all faults are healed, the job continues.
 * </ul>
 */
final class JobChecker implements RecipeChecker {
    private static final long CLOCK_TOLERANCE_MILLIS = 5_000;
    private static final Pattern CURSOR = Pattern.compile("\"cursor\":(\\d+)");
    private static final Pattern MODE = Pattern.compile("\"mode\":\"(\\w+)\"");
    private static final Pattern SCHEDULE = Pattern.compile("\"schedule\":\"([^\"]*)\"");

    /** A schedule with its stored description. It fires once per period, at a fixed offset. */
    record Schedule(JobSpec spec, String text, long periodMillis, long remainderMillis) {
        boolean has(long millis) {
            return millis % periodMillis == remainderMillis;
        }

        long nextAfter(long millis) {
            return millis + periodMillis - Math.floorMod(millis - remainderMillis, periodMillis);
        }
    }

    /** The job's committed state at the moment when an operator's call began. */
    record Call(int manualStarts, int pauses, boolean paused) {}

    /** A task that is still running. The session id is 0 if its lock was already gone when it started. */
    private record Task(JobWorkload program, JobContext run, long sessionId) {}

    final JobAttemptChecker attempts;
    private final boolean runsAll;

    private final RecipeWorkloads recipeWorkloads;
    private final String job;
    private final List<Schedule> schedules;

    private final Map<Long, Task> tasks = new TreeMap<>();
    private final Set<Long> tokensThatRan = new TreeSet<>();
    private final Set<Long> timesThatRan = new TreeSet<>();

    // State derived from the committed history.
    private final Map<Long, String> scheduleByStartedToken = new TreeMap<>();
    private long stateZxid;
    private long cursor;
    private String mode = "";
    private String schedule = "";
    private String scheduleBefore = "";
    private boolean runRequested;
    private long lockToken;
    private long lockMillis;
    private boolean serverClockIsWrong;
    private long notBeforeMillis;
    private int manualStarts;
    private int pauses;

    // State derived from the operators' calls.
    private int requestsAccepted;

    /** The number of requests that may have been accepted: all except those that returned false. */
    private int requestsPossible;

    private int manualStartsOwed;

    /** The number of calls that have not succeeded. A failed call can still take effect. */
    private int resumesOpen;

    private long cursorWhenCalm = -1;

    /** Draws the settings, which are the same for all participants. */
    JobChecker(RecipeWorkloads recipeWorkloads, SeededRandom random) {
        this.recipeWorkloads = recipeWorkloads;
        this.job = recipeWorkloads.root + "/job";
        MisfirePolicy misfire = random.of(List.of(MisfirePolicy.values()));
        List<Schedule> all = List.of(
                cron("*/10 * * * * *", misfire, 0),
                cron("3/10 * * * * *", misfire, 3_000),
                new Schedule(JobSpec.of("job", Duration.ofSeconds(5)).withMisfire(misfire), "every 5s", 5_000, 0));
        this.schedules = random.oneIn(3) ? all.subList(0, 1) : all;
        this.runsAll = misfire == MisfirePolicy.RUN_ALL;
        this.attempts = new JobAttemptChecker(recipeWorkloads, random, runsAll);
        recipeWorkloads.historyChecker.watch(zxid -> recipeWorkloads.guarded(this::committed));
    }

    private static Schedule cron(String text, MisfirePolicy misfire, long remainderMillis) {
        JobSpec spec = JobSpec.of("job", text, ZoneOffset.UTC).withMisfire(misfire);
        return new Schedule(spec, text + " in UTC", 10_000, remainderMillis);
    }

    List<Schedule> schedules() {
        return schedules;
    }

    boolean isPaused() {
        return mode.equals("PAUSED");
    }

    // ---- the committed history ----

    private void committed() {
        noteLockHolder();
        Znode node = recipeWorkloads.historyChecker.tree().find(job + "/state");
        if (node == null || node.mzxid() == stateZxid) {
            return;
        }
        stateZxid = node.mzxid();
        String json = new String(Objects.requireNonNull(node.data()), StandardCharsets.UTF_8);
        Schedule inForce = schedules.stream()
                .filter(one -> one.text().equals(schedule))
                .findFirst()
                .orElse(null);
        JobAttemptChecker.Attempt attempt = attempts.committed(json, inForce, !serverClockIsWrong);
        if (attempt != null) {
            scheduleByStartedToken.put(attempt.token(), schedule);
            started(attempt);
        }
        cursor = Long.parseLong(field(CURSOR, json));
        runRequested = json.contains("\"runRequested\":true");
        changed(field(MODE, json), field(SCHEDULE, json));
    }

    private void noteLockHolder() {
        Znode parent = recipeWorkloads.historyChecker.tree().find(job + "/lock");
        if (parent == null) {
            return;
        }
        Znode[] holder = new Znode[1];
        parent.forEachChild(
                child -> holder[0] = holder[0] == null || child.czxid() < holder[0].czxid() ? child : holder[0]);
        if (holder[0] != null && holder[0].czxid() != lockToken) {
            // The scheduler uses the server's clock if that is behind its own, so take the earlier of the two times.
            long now = SimulatedJdk.currentTimeMillis();
            lockToken = holder[0].czxid();
            lockMillis = Math.min(now, holder[0].ctime());
            serverClockIsWrong = Math.abs(now - holder[0].ctime()) > CLOCK_TOLERANCE_MILLIS;
        }
    }

    private void started(JobAttemptChecker.Attempt attempt) {
        long due = attempt.due();
        // With RUN_ALL, a request starts the pending retry of a scheduled run instead of a manual one.
        boolean servesRequest =
                attempt.manual() ? attempt.number() == 1 : runsAll && runRequested && attempt.number() > 1;
        if (attempt.number() > 1 && !servesRequest) {
            ViolationError.unless(
                    attempt.manual() || !isPaused(), "RECIPE", "%s started while the job was paused", attempt);
            return;
        }
        if (servesRequest) {
            manualStarts++;
            ViolationError.unless(
                    runRequested && manualStarts <= requestsPossible,
                    "RECIPE",
                    "manual run %s started after only %s requests",
                    manualStarts,
                    requestsPossible);
            return;
        }
        ViolationError.unless(!isPaused(), "RECIPE", "the run scheduled for %s started while the job was paused", due);
        // A run for a time before the schedule changed is allowed if the old schedule included that time too.
        boolean owed = schedules.stream().anyMatch(old -> old.text().equals(scheduleBefore) && old.has(due));
        ViolationError.unless(
                due > notBeforeMillis || owed,
                "RECIPE",
                "the run scheduled for %s started, although the schedule only took effect at %s",
                due,
                notBeforeMillis);
    }

    private void changed(String newMode, String newSchedule) {
        if (isPaused() && !newMode.equals(mode)) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_RESUMED);
            ViolationError.unless(resumesOpen > 0, "RECIPE", "the job is no longer paused, although nobody resumed it");
        }
        boolean begins = newMode.equals("ACTIVE") && !newMode.equals(mode);
        if (begins || !newSchedule.equals(schedule)) {
            // The instance that made this change read its clock after acquiring the lock, so the new schedule cannot
            // begin before the lock was acquired.
            notBeforeMillis = lockMillis;
            scheduleBefore = begins ? "" : schedule;
            if (!begins && !schedule.isEmpty()) {
                recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_SCHEDULE_CHANGED);
            }
        }
        mode = newMode;
        schedule = newSchedule;
        pauses += isPaused() ? 1 : 0;
    }

    private static String field(Pattern pattern, String json) {
        Matcher matcher = pattern.matcher(json);
        ViolationError.unless(matcher.find(), "RECIPE", "the job's state has no %s: %s", pattern, json);
        return matcher.group(1);
    }

    // ---- runs ----

    void began(JobWorkload program, Schedule own, JobContext run) {
        long token = run.fencingToken();
        String inForce = scheduleByStartedToken.getOrDefault(token, "");
        ViolationError.unless(
                scheduleByStartedToken.containsKey(token) && tokensThatRan.add(token),
                "RECIPE",
                "%s ran with fencing token %x, which has no recorded start or was already used",
                program,
                token);
        if (run.isManual()) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_RAN_MANUALLY);
        } else if (run.attempt() == 1) {
            beganOnSchedule(program, own, run.due().toEpochMilli(), inForce);
        }
        Task task = new Task(program, run, ownerOfLock(token));
        ViolationError.unless(
                task.sessionId() == 0 || tokensThatRan.stream().noneMatch(other -> other > token),
                "RECIPE",
                "%s ran with fencing token %x after a run with a higher token",
                program,
                token);
        tasks.values().removeIf(other -> !other.program().isAlive());
        if (!recipeWorkloads.vandals) { // a lease cannot detect that its znode was deleted by hand
            tasks.values().forEach(other -> checkOverlap(other, task));
        }
        tasks.put(token, task);
    }

    private void beganOnSchedule(JobWorkload program, Schedule own, long due, String inForce) {
        recipeWorkloads.reached(
                timesThatRan.isEmpty() ? CoveragePoint.RECIPE_JOB_RAN : CoveragePoint.RECIPE_JOB_WENT_ON);
        ViolationError.unless(timesThatRan.add(due), "RECIPE", "%s repeated the run scheduled for %s", program, due);
        ViolationError.unless(
                own.text().equals(inForce) && own.has(due),
                "RECIPE",
                "%s started the run for %s of schedule '%s' while schedule '%s' was active",
                program,
                due,
                own.text(),
                inForce);
    }

    private void checkOverlap(Task first, Task second) {
        ViolationError.unless(
                !isProven(first) || !isProven(second),
                "RECIPE",
                "%s and %s are both running the job with a valid lease on its lock",
                first.program(),
                second.program());
    }

    /**
     * Checks that a task keeps its lock while it runs, unless it loses its session or its grace period ends. The check
     * for overlapping runs would miss an early release, because such a task no longer has a valid lease.
     */
    private void checkKeepsLock(long token, Task task) {
        BatonClient client = task.program().client();
        boolean keepsSession = task.program().isAlive()
                && recipeWorkloads.historyChecker.tree().sessions().contains(task.sessionId())
                && client.sessionId() == task.sessionId()
                && !RecipeContext.of(client).isClosing();
        ViolationError.unless(
                !keepsSession || ownerOfLock(token) != 0 || attempts.mayLoseLock(token),
                "RECIPE",
                "%s released the lock while still running the job",
                task.program());
    }

    private boolean isProven(Task task) {
        return task.run().isHeld() && recipeWorkloads.workload.locks().isLeasePromised(task.program().process);
    }

    private long ownerOfLock(long token) {
        Znode parent = recipeWorkloads.historyChecker.tree().find(job + "/lock");
        long[] owner = new long[1];
        if (parent != null) {
            parent.forEachChild(child -> owner[0] = child.czxid() == token ? child.ephemeralOwner() : owner[0]);
        }
        return owner[0];
    }

    void returned(JobContext run) {
        tasks.remove(run.fencingToken());
    }

    // ---- calls of operators ----

    Call call() {
        return new Call(manualStarts, pauses, isPaused());
    }

    Call requesting() {
        requestsPossible++;
        return call();
    }

    void requested(Call call, boolean accepted) {
        if (accepted) {
            requestsAccepted++;
        } else {
            requestsPossible--;
        }
        // Every manual trigger must be followed by a run that starts after the trigger was called, even if it was
        // merged with an earlier one.
        manualStartsOwed = Math.max(Math.max(manualStartsOwed, requestsAccepted), call.manualStarts() + 1);
    }

    void paused(Call call) {
        recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_PAUSED);
        ViolationError.unless(
                call.paused() || pauses > call.pauses(), "RECIPE", "a pause was acknowledged but never committed");
    }

    void resuming() {
        resumesOpen++;
    }

    void resumed() {
        resumesOpen--;
    }

    @Override
    public void check() {
        if (!recipeWorkloads.vandals) {
            tasks.forEach(this::checkKeepsLock);
        }
        int manualRuns = manualStarts + (runRequested ? 1 : 0);
        ViolationError.unless(
                manualRuns >= manualStartsOwed && manualRuns <= requestsPossible,
                "RECIPE",
                "%s manual runs have started or are waiting; expected %s to %s",
                manualRuns,
                manualStartsOwed,
                requestsPossible);
    }

    @Override
    public boolean isCalm() {
        if (recipeWorkloads.programs.stream().noneMatch(program -> ((JobWorkload) program).isScheduling())) {
            return true;
        }
        if (!mode.equals("ACTIVE")) {
            return false;
        }
        if (cursorWhenCalm < 0) {
            cursorWhenCalm = cursor;
        }
        // A server clock that is behind may delay the job for longer than the simulation waits.
        return !runRequested && ((cursor > cursorWhenCalm && !attempts.awaitsRetry()) || serverClockIsWrong);
    }
}
