package dev.baton.recipes.config;

import dev.baton.client.error.ServerErrorException;
import dev.baton.client.event.ListenerRegistration;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link ConfigStore#awaitApplied}. It watches the active version and the acknowledgments until the call
 * completes. Confined to the event loop.
 */
final class AcknowledgmentWait {
    private static final SafeLogger LOG = SafeLogger.of(AcknowledgmentWait.class);

    private final ConfigUpdater updater;
    private final long number;
    private final double fraction;
    private final ChildrenSnapshots children;
    private final CompletableFuture<Acknowledgments> result = new CompletableFuture<>();
    private final CompletableFuture<Void> firstCheck = new CompletableFuture<>();

    private @Nullable ConfigVersion active;
    private ChildrenSnapshots.@Nullable Snapshot znodes;
    private Acknowledgments known;

    private AcknowledgmentWait(ConfigUpdater updater, long number, double fraction) {
        this.updater = updater;
        this.number = number;
        this.fraction = fraction;
        this.known = new Acknowledgments(number, List.of());
        this.children = ChildrenSnapshots.start(updater.client(), updater.acknowledgments(), true, snapshot -> {
            znodes = snapshot;
            check();
        });
        ListenerRegistration watch = NodeWatch.start(
                updater.client(),
                updater.current(),
                this::onActiveVersion,
                () -> result.completeExceptionally(updater.closed()));
        result.whenComplete((done, error) -> {
            watch.close();
            children.close();
        });
    }

    static CompletableFuture<Acknowledgments> start(
            ConfigUpdater updater, long number, double fraction, Duration timeout) {
        AcknowledgmentWait wait = new AcknowledgmentWait(updater, number, fraction);
        Waits.onWaitTimeout(
                updater.client(), wait.result, timeout, () -> wait.firstCheck.thenRun(wait::finish), wait::finish);
        return wait.result;
    }

    private void onActiveVersion(NodeSnapshot snapshot) {
        try {
            active = VersionJson.read(snapshot.bytes());
            check();
        } catch (IOException e) {
            LOG.warn("the znode contains no valid configuration path={}", updater.current(), e);
        }
    }

    private void check() {
        if (result.isDone() || active == null || znodes == null || !znodes.current()) {
            return;
        }
        known = parse(znodes);
        if (active.number() != number) {
            result.completeExceptionally(updater.refused("version " + number + " is not the active version", null));
        } else if (known.isApplied(fraction) || !children.denied().isEmpty()) {
            finish();
        }
        firstCheck.complete(null);
    }

    private Acknowledgments parse(ChildrenSnapshots.Snapshot snapshot) {
        List<Acknowledgment> all = new ArrayList<>();
        for (ChildrenSnapshots.Entry entry : snapshot.entries().values()) {
            try {
                all.add(AcknowledgmentJson.read(entry.name(), entry.data()));
            } catch (IOException e) {
                LOG.warn(
                        "ignoring a znode that contains no valid acknowledgment path={}/{}",
                        updater.acknowledgments(),
                        entry.name(),
                        e);
            }
        }
        return new Acknowledgments(number, all);
    }

    /** Completes the call. It fails if an acknowledgment is unreadable, because that one may report a failure. */
    private void finish() {
        List<String> denied = children.denied();
        if (denied.isEmpty()) {
            result.complete(known);
        } else {
            result.completeExceptionally(ServerErrorException.of(
                    ErrorCode.NO_AUTH, Failures.context("awaitApplied", denied.get(0), updater.client())));
        }
    }
}
