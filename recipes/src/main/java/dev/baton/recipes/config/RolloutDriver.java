package dev.baton.recipes.config;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs a {@link RolloutMachine} for a version that its first audience already sees. */
final class RolloutDriver implements RolloutMachine.Commands {
    private static final Logger LOG = SafeLogger.of(RolloutDriver.class);

    private final ConfigStore store;
    private final ConfigVersion version;
    private final RolloutPlan plan;
    private final CompletableFuture<RolloutResult> result = new CompletableFuture<>();
    private final SerialExecutor serial = new SerialExecutor();
    private final RolloutMachine machine;

    // The executor guards these.
    private final RolloutProgress progress;
    private Acknowledgements acknowledgements;
    private RolloutProgress.@Nullable Count count;
    private String reason = "";
    private @Nullable ScheduledFuture<?> timer;

    private RolloutDriver(ConfigStore store, ConfigStateUpdater updater, ConfigVersion version, RolloutPlan plan) {
        this.store = store;
        this.version = version;
        this.plan = plan;
        this.acknowledgements = new Acknowledgements(version.number(), List.of());
        this.machine = plan.newMachine(this);
        this.progress = new RolloutProgress(updater.path());
    }

    static CompletableFuture<RolloutResult> start(
            ConfigStore store, ConfigStateUpdater updater, ConfigVersion version, RolloutPlan plan) {
        RolloutDriver driver = new RolloutDriver(store, updater, version, plan);
        driver.serial.execute(driver.machine::start);
        RolloutMonitor monitor = new RolloutMonitor(
                updater,
                version.number(),
                report -> driver.serial.execute(() -> driver.onReport(report)),
                () -> driver.serial.execute(() -> driver.stop(updater.closed())));
        driver.result.whenComplete((done, error) -> monitor.close());
        return driver.result;
    }

    @Override
    public void promote() {
        LOG.info("a roll-out promotes its version number={}", version.number());
        end(store.promoteAsync(version.number()), true);
    }

    @Override
    public void rollBack() {
        LOG.info("a roll-out rolls back number={} step={} reason={}", version.number(), machine.step(), reason);
        end(store.unstageAsync(version.number()), false);
    }

    @Override
    public void stage(int step) {
        LOG.info("a roll-out begins a step number={} step={}", version.number(), step);
        RecipeUtils.cancel(timer);
        count = null;
        timer = RecipeTimer.after(
                plan.stepTimeout(),
                () -> serial.execute(() -> fail("step " + step + " took too long: "
                        + (count == null ? "no instance is known to see the version" : count))));
        store.changeAudienceAsync(version.number(), plan.audiences().get(step))
                .whenComplete((done, error) -> serial.execute(() -> {
                    if (error != null) {
                        fail("step " + step + " failed: " + error.getMessage());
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
        } else if (report.audience().equals(plan.audiences().get(machine.step()))) {
            machine.staged();
            acknowledgements = report.acknowledgements();
            RolloutProgress.Count now = progress.count(report.audience(), acknowledgements);
            count = now;
            if (!acknowledgements.failed().isEmpty()) {
                Acknowledgement first = acknowledgements.failed().get(0);
                reason = "failed instances: " + acknowledgements.failed().size() + ", first "
                        + first.instance().id() + ": " + first.message();
            }
            machine.counted(now.audience(), now.applied(), now.failed());
        }
    }

    private void fail(String why) {
        if (!machine.isOver()) {
            reason = why;
            machine.failed();
        }
    }

    /** Ends the roll-out because the client is closed. The last audience still sees the version. */
    private void stop(Throwable error) {
        RecipeUtils.cancel(timer);
        result.completeExceptionally(error);
    }

    private void end(CompletableFuture<ConfigVersion> last, boolean promoted) {
        RecipeUtils.cancel(timer);
        last.whenComplete((done, error) -> {
            if (error == null) {
                result.complete(new RolloutResult(promoted, version, promoted ? "" : reason, acknowledgements));
            } else {
                result.completeExceptionally(CallbackFuture.unwrapped(error));
            }
        });
    }
}
