package dev.baton.recipes.config;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link RolloutMachine} for a version that is already staged for its first audience. Confined to the event
 * loop.
 */
final class RolloutDriver implements RolloutMachine.Commands {
    private static final SafeLogger LOG = SafeLogger.of(RolloutDriver.class);

    private static final Duration SYNC_RETRY = Duration.ofSeconds(1);

    private final RecipeContext context;
    private final ConfigStore store;
    private final ConfigStateUpdater updater;
    private final ConfigVersion version;
    private final RolloutPlan plan;
    private final CompletableFuture<RolloutResult> result = new CompletableFuture<>();
    private final RolloutMachine machine;

    private final RolloutProgress progress;
    private Acknowledgements acknowledgements;
    private RolloutProgress.@Nullable Count count;
    private String reason = "";
    private Timer timer = Timer.NONE;
    private Timer soakTimer = Timer.NONE;

    /** Identifies the process of each instance at the start of the soak period, so that restarts can be detected. */
    private Map<String, Long> soaking = Map.of();

    /** Whether the current rollout step has timed out, in which case its soak period cannot restart. */
    private boolean overdue;

    private @Nullable RolloutMonitor monitor;

    private RolloutDriver(ConfigStore store, ConfigStateUpdater updater, ConfigVersion version, RolloutPlan plan) {
        this.context = updater.context();
        this.store = store;
        this.updater = updater;
        this.version = version;
        this.plan = plan;
        this.acknowledgements = new Acknowledgements(version.number(), List.of());
        this.machine = plan.newMachine(this);
        this.progress = new RolloutProgress(updater.path());
    }

    static CompletableFuture<RolloutResult> start(
            ConfigStore store, ConfigStateUpdater updater, ConfigVersion version, RolloutPlan plan) {
        RolloutDriver driver = new RolloutDriver(store, updater, version, plan);
        driver.machine.start();
        RolloutMonitor monitor =
                new RolloutMonitor(updater, version.number(), driver::onReport, () -> driver.stop(updater.closed()));
        driver.monitor = monitor;
        driver.result.whenComplete((done, error) -> {
            monitor.close();
            if (driver.result.isCancelled()) {
                driver.context.execute(() -> driver.fail("the caller cancelled the rollout"));
            }
        });
        return driver.result;
    }

    @Override
    public void promote() {
        LOG.info("promoting the version of a rollout number={}", version.number());
        end(store.promoteAsync(version.number()), true);
    }

    @Override
    public void rollBack() {
        LOG.warn("rolling back a rollout number={} step={} reason={}", version.number(), machine.step(), reason);
        end(store.unstageAsync(version.number()), false);
    }

    @Override
    public void stage(int step) {
        LOG.info("starting a rollout step number={} step={}", version.number(), step);
        timer.cancel();
        count = null;
        overdue = false;
        timer = context.schedule(plan.stepTimeout(), () -> timedOut(step));
        store.changeAudienceAsync(version.number(), plan.audiences().get(step))
                .whenComplete((done, error) -> context.execute(() -> {
                    if (error != null) {
                        fail("step " + step + " failed: " + error.getMessage());
                    }
                }));
    }

    /**
     * Fails a rollout step that has timed out. If the step is in its soak period, it may finish that period but not
     * restart it.
     */
    private void timedOut(int step) {
        if (machine.isOver() || step != machine.step()) {
            return;
        }
        RolloutMonitor source = monitor;
        String unreadable = source == null ? null : source.unreadable();
        if (unreadable != null) {
            failUnreadable(unreadable);
        } else if (!overdue && machine.isSoaking()) {
            overdue = true;
            timer = context.schedule(plan.soakTime().plus(updater.client().operationTimeout()), () -> timedOut(step));
        } else {
            fail("step " + step + " timed out: "
                    + (count == null ? "no instance has confirmed the version" : count)
                    + (machine.isSoaking() ? ", but the soak time could not be confirmed" : ""));
        }
    }

    @Override
    public void soak(int ticket) {
        soakTimer.cancel();
        soakTimer = context.schedule(plan.soakTime(), () -> confirmSoak(ticket));
    }

    /**
     * Confirms the end of a soak period with a quorum sync. A lack of watch events does not prove that all instances
     * are still running; the sync ensures that this client has received the events for any that were lost.
     */
    private void confirmSoak(int ticket) {
        context.quorumSync(updater.path())
                .whenComplete((done, error) -> context.execute(() -> {
                    if (machine.isOver() || result.isDone()) {
                        return;
                    }
                    RolloutMonitor source = monitor;
                    if (error == null && source != null) {
                        machine.soaked(ticket);
                        source.reportAgain();
                    } else {
                        soakTimer = context.schedule(SYNC_RETRY, () -> confirmSoak(ticket));
                    }
                }));
    }

    private void onReport(RolloutMonitor.Report report) {
        if (machine.isOver() || machine.step() < 0) {
            return;
        }
        if (!report.visible()) {
            fail("another client has unstaged the version");
        } else if (report.audience() == null) {
            fail("another client has promoted the version");
        } else if (report.unreadable() != null) {
            failUnreadable(report.unreadable());
        } else if (report.audience().equals(plan.audiences().get(machine.step()))) {
            machine.staged();
            acknowledgements = report.acknowledgements();
            if (!acknowledgements.failed().isEmpty()) {
                Acknowledgement first = acknowledgements.failed().get(0);
                reason = "failed instances: " + acknowledgements.failed().size() + ", first "
                        + first.instance().id() + ": " + first.message();
            }
            int step = machine.step();
            if (machine.isSoaking()) {
                count(report.audience(), withoutRestarted(report));
            }
            if (machine.isSoaking() || step != machine.step()) {
                return;
            }
            if (overdue) {
                timedOut(step);
            } else {
                soaking = report.incarnations();
                count(report.audience(), acknowledgements);
            }
        }
    }

    private void count(Audience audience, Acknowledgements present) {
        RolloutProgress.Count now = progress.count(audience, present);
        count = now;
        machine.counted(now.audience(), now.applied(), now.failed());
    }

    /**
     * Returns the acknowledgements without those of instances that restarted during the soak time. An instance that
     * crashes and comes back within its session timeout never appears to vanish; it just applies the version again and
     * replaces its acknowledgement.
     */
    private Acknowledgements withoutRestarted(RolloutMonitor.Report report) {
        return new Acknowledgements(
                version.number(),
                report.acknowledgements().all().stream()
                        .filter(one ->
                                !one.applied() || !hasRestarted(one.instance().id(), report))
                        .toList());
    }

    private boolean hasRestarted(String id, RolloutMonitor.Report report) {
        Long before = soaking.get(id);
        return before != null && !before.equals(report.incarnations().get(id));
    }

    /**
     * Fails the rollout step because the publisher is not permitted to read an acknowledgement, which might report a
     * failure.
     */
    private void failUnreadable(String path) {
        fail("the publisher has no permission to read " + path + "; add credentials or change the ACL");
    }

    private void fail(String why) {
        if (!machine.isOver()) {
            reason = why;
            machine.failed();
        }
    }

    /** Stops the rollout because the client is closed. The version stays staged for the last audience. */
    private void stop(Throwable error) {
        timer.cancel();
        soakTimer.cancel();
        result.completeExceptionally(error);
    }

    private void end(CompletableFuture<ConfigVersion> last, boolean promoted) {
        timer.cancel();
        soakTimer.cancel();
        context.delayCloseUntil(last); // a version left staged would block all publishers
        last.whenComplete((done, error) -> {
            if (error == null) {
                result.complete(new RolloutResult(promoted, version, promoted ? "" : reason, acknowledgements));
            } else if (!result.completeExceptionally(CallbackFuture.unwrapped(error)) && result.isCancelled()) {
                LOG.warn("the version of a cancelled rollout may still be staged number={}", version.number(), error);
            }
        });
    }
}
