package dev.baton.recipes.config;

import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.statemachine.RolloutMachine;
import dev.baton.recipes.internal.statemachine.RolloutMachine.Act;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Runs a {@link RolloutMachine} for a version that its first audience already sees. */
final class RolloutDriver {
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
        this.machine = plan.newMachine();
        this.progress = new RolloutProgress(updater.path());
    }

    static CompletableFuture<RolloutResult> start(
            ConfigStore store, ConfigStateUpdater updater, ConfigVersion version, RolloutPlan plan) {
        RolloutDriver driver = new RolloutDriver(store, updater, version, plan);
        driver.serial.execute(() -> driver.act(driver.machine::start));
        RolloutMonitor monitor = new RolloutMonitor(
                updater,
                version.number(),
                report -> driver.serial.execute(() -> driver.onReport(report)),
                () -> driver.serial.execute(() -> driver.stop(updater.closed())));
        driver.result.whenComplete((done, error) -> monitor.close());
        return driver.result;
    }

    private interface Step {
        void take(List<Act> out);
    }

    private void act(Step step) {
        List<Act> acts = new ArrayList<>();
        step.take(acts);
        for (Act act : acts) {
            LOG.info("roll-out number={} {} step={} reason={}", version.number(), act, machine.step(), reason);
            switch (act) {
                case STAGE -> stage();
                case PROMOTE -> end(store.promoteAsync(version.number()), true);
                case ROLL_BACK -> end(store.unstageAsync(version.number()), false);
            }
        }
    }

    private void stage() {
        RecipeUtils.cancel(timer);
        int step = machine.step();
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
            act(out -> machine.counted(now.audience(), now.applied(), now.failed(), out));
        }
    }

    private void fail(String why) {
        if (!machine.isOver()) {
            reason = why;
            act(machine::failed);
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
                result.completeExceptionally(RecipeUtils.unwrapped(error));
            }
        });
    }
}
