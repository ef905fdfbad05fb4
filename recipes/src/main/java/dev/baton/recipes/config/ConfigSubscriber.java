package dev.baton.recipes.config;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.EphemeralNode;
import dev.baton.recipes.internal.node.MaintainedNode;
import dev.baton.wire.path.ZnodePath;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Applies each version of a configuration in one application instance, and reports the result. Thread-safe.
 *
 * <ul>
 *   <li><b>If the connection is lost or the session expires</b>, the last applied version stays in effect. The
 *       subscriber reports it again in the next session.
 *   <li><b>If the applier throws an exception</b>, the subscriber reports it and does not retry that version. The
 *       applier must undo any partial changes.
 *   <li><b>If the ensemble is unreachable at startup</b>, the subscriber applies the version saved in the file, if
 *       there is one. The file never contains a version that could not be applied.
 *   <li><b>If versions arrive in quick succession</b>, the subscriber skips those that have already been superseded.
 *   <li><b>If another instance with the same id starts</b>, it replaces this one in the acknowledgments.
 *   <li><b>If the subscriber or the client is closed</b>, a running applier is not interrupted, because that could
 *       leave a version half applied. Closing the client waits for it, up to the close timeout.
 * </ul>
 */
public final class ConfigSubscriber implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(ConfigSubscriber.class);

    private static final int MESSAGE_CHARS_MAX = 2_000;

    private final String instanceId;
    private final EphemeralNode node;
    private final ConfigView view;
    private final Executor worker;
    private final EventFutures<Void> joinFutures = new EventFutures<>(this::observeJoin);
    private volatile ConfigVersion applied = ConfigVersion.NONE;
    private volatile boolean closed;

    ConfigSubscriber(ConfigUpdater updater, String instanceId, @Nullable Path lastKnown, ConfigApplier applier) {
        this.instanceId = Arguments.name("instance id", instanceId);
        String path = ZnodePath.child(updater.acknowledgments(), instanceId);
        byte[] noVersion = AcknowledgmentJson.write(new Acknowledgment(instanceId, 0, true, ""));
        this.node = EphemeralNode.of(updater.client(), path, noVersion, true, new MaintainedNode.Listener() {})
                .start();
        this.view = new ConfigView(updater, lastKnown, false);
        this.worker = view.context().newWorker();
        view.follow(worker, version -> {
            view.context().delayCloseUntil(applierReturned());
            if (!closed && !view.context().isClosing() && version.equals(view.version())) {
                apply(applier, version);
            }
        });
    }

    /** Returns a future that completes when all running and queued calls to the applier have returned. */
    private CompletableFuture<Void> applierReturned() {
        return CompletableFuture.runAsync(() -> {}, worker);
    }

    private void apply(ConfigApplier applier, ConfigVersion version) {
        Acknowledgment answer;
        try {
            applier.apply(version);
            applied = version;
            view.save(version);
            answer = new Acknowledgment(instanceId, version.number(), true, "");
        } catch (Throwable e) {
            LOG.warn("an instance failed to apply a version instance={} number={}", instanceId, version.number(), e);
            String message = String.valueOf(e);
            // Truncate the message. The server would reject an oversized acknowledgment, and the publisher would keep
            // waiting for this instance.
            message = message.substring(0, Math.min(MESSAGE_CHARS_MAX, message.length()));
            answer = new Acknowledgment(instanceId, version.number(), false, message);
        }
        byte[] json = AcknowledgmentJson.write(answer);
        view.context().execute(() -> {
            // The result can be ignored, because a rejected write is already logged as a warning.
            var unused = node.updateAsync(json);
        });
    }

    /**
     * Returns a future that completes once this instance appears in the acknowledgments, or fails if the server rejects its
     * znode or the client is closed.
     */
    @CheckReturnValue
    public CompletableFuture<Void> joined() {
        return joinFutures.get();
    }

    private CompletableFuture<Void> observeJoin() {
        return view.context().observe(node.established());
    }

    /**
     * Waits for {@link #joined()} to complete. Returns whether it did so before the timeout; if not, the client keeps
     * trying.
     */
    public boolean awaitJoined(Duration timeout) throws InterruptedException {
        return view.context().awaitCompletion(this::joined, timeout);
    }

    /** Returns the last version that was applied, or {@link ConfigVersion#NONE}. */
    public ConfigVersion applied() {
        return applied;
    }

    /**
     * Unsubscribes. The future completes when the instance's znode is deleted or is certain to disappear with its
     * session, and a running applier has returned. The applier itself must therefore not wait for it.
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        closed = true;
        view.close();
        return view.context()
                .callNow(() ->
                        node.closeAsync().runAfterBothAsync(applierReturned(), () -> {}, view.context()::execute));
    }

    /** Unsubscribes like {@link #closeAsync()}, without waiting for the znode or the applier. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    @Override
    public String toString() {
        return "ConfigSubscriber[" + instanceId + ", version " + applied.number() + "]";
    }
}
