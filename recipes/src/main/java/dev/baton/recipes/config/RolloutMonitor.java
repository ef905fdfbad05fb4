package dev.baton.recipes.config;

import dev.baton.client.error.BatonException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.ErrorCode;
import dev.baton.recipes.internal.node.ChildrenSnapshots;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Monitors a version that is being rolled out, and notifies a listener whenever its audience or an acknowledgement
 * changes. Confined to the event loop.
 */
final class RolloutMonitor implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(RolloutMonitor.class);

    private final ConfigStateUpdater updater;
    private final long number;
    private final Consumer<Report> listener;
    private final ChildrenSnapshots children;
    private final ListenerRegistration watch;

    private @Nullable ConfigState state;
    private ChildrenSnapshots.@Nullable Snapshot acknowledgements;
    private boolean closed;

    /**
     * A snapshot of the rollout's progress.
     *
     * @param visible whether any instance can see the version
     * @param audience the audience; null if all instances or none can see the version
     * @param acknowledgements the acknowledgements of the instances that see it
     * @param incarnations by instance id, the zxid that created the acknowledgement; it changes with each restart
     * @param unreadable see {@link RolloutMonitor#unreadable()}
     */
    record Report(
            boolean visible,
            @Nullable Audience audience,
            Acknowledgements acknowledgements,
            Map<String, Long> incarnations,
            @Nullable String unreadable) {}

    /**
     * Starts monitoring a version.
     *
     * @param listener receives each report, one at a time
     * @param clientClosed runs after the last report if the client is closed
     */
    RolloutMonitor(ConfigStateUpdater updater, long number, Consumer<Report> listener, Runnable clientClosed) {
        this.updater = updater;
        this.number = number;
        this.listener = listener;
        this.children = ChildrenSnapshots.start(updater.client(), updater.acknowledgements(), true, snapshot -> {
            acknowledgements = snapshot;
            report();
        });
        this.watch = NodeWatch.start(updater.client(), updater.current(), this::onState, clientClosed);
    }

    private void onState(NodeSnapshot snapshot) {
        try {
            state = ConfigStateJson.read(snapshot.bytes());
            report();
        } catch (IOException e) {
            LOG.warn("the znode contains no valid configuration path={}", updater.current(), e);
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
        Map<String, Long> incarnations = new HashMap<>();
        for (ChildrenSnapshots.Entry entry : latest.entries().values()) {
            try {
                Acknowledgement one = ConfigStateJson.readAcknowledgement(entry.name(), entry.data());
                boolean stagedFor = now.isStagedFor(updater.path(), one.instance());
                if (staged ? stagedFor : visible && !stagedFor) {
                    all.add(one);
                    incarnations.put(one.instance().id(), entry.stat().czxid());
                }
            } catch (IOException e) {
                LOG.warn(
                        "ignoring a znode that contains no valid acknowledgement path={}/{}",
                        updater.acknowledgements(),
                        entry.name(),
                        e);
            }
        }
        StagedVersion rolling = now.staged();
        Audience audience = staged && rolling != null ? rolling.audience() : null;
        listener.accept(new Report(visible, audience, new Acknowledgements(number, all), incarnations, unreadable()));
    }

    /**
     * Returns the first path that this client is not permitted to read, either an acknowledgement or the parent of the
     * acknowledgements; null if there is no such path. Progress reports omit unreadable acknowledgements, even though
     * they may report failures.
     */
    @Nullable
    String unreadable() {
        List<String> denied = children.denied();
        return denied.isEmpty() ? null : denied.get(0);
    }

    /**
     * Sends the listener a fresh progress report: immediately if the monitor is up to date, and otherwise as soon as it
     * has caught up.
     */
    void reportAgain() {
        updater.context().execute(this::report);
    }

    @Override
    public void close() {
        closed = true;
        watch.close();
        children.close();
    }

    static CompletableFuture<Acknowledgements> await(
            ConfigStateUpdater updater, long number, double fraction, Duration timeout) {
        Arguments.positive(timeout);
        CompletableFuture<Acknowledgements> result = new CompletableFuture<>();
        Acknowledgements[] known = {new Acknowledgements(number, List.of())};
        CompletableFuture<Boolean> reported = new CompletableFuture<>();
        Consumer<Report> listener = report -> {
            known[0] = report.acknowledgements();
            if (!report.visible()) {
                result.completeExceptionally(
                        updater.refused("version " + number + " is no longer visible to any instance", null));
            } else if (report.unreadable() != null) {
                result.completeExceptionally(notPermitted(updater, report.unreadable()));
            } else if (report.acknowledgements().isApplied(fraction)) {
                result.complete(report.acknowledgements());
            }
            reported.complete(true);
        };
        RolloutMonitor monitor =
                new RolloutMonitor(updater, number, listener, () -> result.completeExceptionally(updater.closed()));
        result.whenComplete((done, error) -> monitor.close());
        Runnable giveUp = () -> {
            // Check for unreadable acknowledgements here too, because the listener is never called if all
            // acknowledgements are unreadable.
            String unreadable = monitor.unreadable();
            if (unreadable == null) {
                result.complete(known[0]);
            } else {
                result.completeExceptionally(notPermitted(updater, unreadable));
            }
        };
        Waits.onWaitTimeout(updater.client(), result, timeout, () -> reported.thenRun(giveUp), giveUp);
        return result;
    }

    private static BatonException notPermitted(ConfigStateUpdater updater, String path) {
        return ServerErrorException.of(ErrorCode.NO_AUTH, Failures.context("awaitApplied", path, updater.client()));
    }
}
