package dev.baton.recipes.config;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.ChildrenSnapshots;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Follows a version that is being rolled out. Reports to a listener whenever its audience or an acknowledgement has
 * changed.
 */
final class RolloutMonitor implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(RolloutMonitor.class);

    private final ConfigStateUpdater updater;
    private final long number;
    private final Consumer<Report> listener;
    private final SerialExecutor serial = new SerialExecutor();
    private final ChildrenSnapshots children;
    private final ListenerRegistration watch;

    // The executor guards these.
    private @Nullable ConfigState state;
    private ChildrenSnapshots.@Nullable Snapshot acknowledgements;
    private boolean closed;

    /**
     * The state of the version.
     *
     * @param visible whether any instance can see the version
     * @param audience the audience; null if all instances or none can see the version
     * @param acknowledgements those of the instances that see it
     */
    record Report(boolean visible, @Nullable Audience audience, Acknowledgements acknowledgements) {}

    /**
     * Starts to follow a version.
     *
     * @param listener gets each report, one at a time
     * @param clientClosed runs after the last report if the client is closed
     */
    RolloutMonitor(ConfigStateUpdater updater, long number, Consumer<Report> listener, Runnable clientClosed) {
        this.updater = updater;
        this.number = number;
        this.listener = listener;
        this.children = ChildrenSnapshots.start(
                updater.client(),
                updater.acknowledgements(),
                true,
                snapshot -> serial.execute(() -> {
                    acknowledgements = snapshot;
                    report();
                }));
        this.watch = NodeWatch.start(
                updater.client(), updater.current(), snapshot -> serial.execute(() -> onState(snapshot)), clientClosed);
    }

    private void onState(NodeSnapshot snapshot) {
        try {
            state = ConfigStateJson.read(snapshot.bytes());
            report();
        } catch (IOException e) {
            LOG.warn("the znode has no valid configuration path={}", updater.current(), e);
        }
    }

    private void report() {
        ConfigState now = state;
        ChildrenSnapshots.Snapshot latest = acknowledgements;
        if (closed || now == null || latest == null || !latest.current()) {
            return;
        }
        boolean staged = now.stages(number);
        boolean visible = staged || now.current().number() == number;
        List<Acknowledgement> all = new ArrayList<>();
        for (ChildrenSnapshots.Entry entry : latest.entries().values()) {
            try {
                Acknowledgement one = ConfigStateJson.readAcknowledgement(entry.name(), entry.data());
                boolean stagedFor = now.isStagedFor(updater.path(), one.instance());
                if (staged ? stagedFor : visible && !stagedFor) {
                    all.add(one);
                }
            } catch (IOException e) {
                LOG.warn(
                        "a znode has no valid acknowledgement path={}/{}", updater.acknowledgements(), entry.name(), e);
            }
        }
        StagedVersion rolling = now.staged();
        Audience audience = staged && rolling != null ? rolling.audience() : null;
        listener.accept(new Report(visible, audience, new Acknowledgements(number, all)));
    }

    @Override
    public void close() {
        serial.execute(() -> closed = true);
        watch.close();
        children.close();
    }

    static CompletableFuture<Acknowledgements> await(
            ConfigStateUpdater updater, long number, double fraction, Duration timeout) {
        RecipeUtils.positive(timeout);
        CompletableFuture<Acknowledgements> result = new CompletableFuture<>();
        AtomicReference<Acknowledgements> known = new AtomicReference<>(new Acknowledgements(number, List.of()));
        Consumer<Report> listener = report -> {
            known.set(report.acknowledgements());
            if (!report.visible()) {
                result.completeExceptionally(
                        updater.refused("version " + number + " is not visible to any instance any more", null));
            } else if (report.acknowledgements().isApplied(fraction)) {
                result.complete(report.acknowledgements());
            }
        };
        RolloutMonitor monitor =
                new RolloutMonitor(updater, number, listener, () -> result.completeExceptionally(updater.closed()));
        result.whenComplete((done, error) -> monitor.close());
        RecipeUtils.onTimeout(result, timeout, () -> result.complete(known.get()));
        return result;
    }
}
