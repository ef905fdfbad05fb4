package dev.baton.recipes.config;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.EphemeralNode;
import dev.baton.recipes.internal.node.MaintainedNode;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.wire.path.ZnodePath;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Applies each version of a configuration that one instance should see, and reports the result. Thread-safe.
 *
 * <ul>
 *   <li><b>The connection breaks, or the session is lost:</b> the last applied version stays. The subscriber reports it
 *       again with the next session.
 *   <li><b>The applier throws an exception:</b> the subscriber reports the exception, and does not try this version
 *       again. The applier must undo what it has half applied.
 *   <li><b>The ensemble cannot be reached at the start:</b> the subscriber applies the last version from the file, if
 *       there is one. The file never has a version that could not be applied.
 *   <li><b>Versions follow each other quickly:</b> the subscriber skips a version that a newer one has already replaced.
 *   <li><b>A version is rolled back:</b> the subscriber applies the active version again.
 *   <li><b>Another instance with the same id starts:</b> it replaces this one in the acknowledgements.
 * </ul>
 */
public final class ConfigSubscriber implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(ConfigSubscriber.class);

    private static final int MESSAGE_CHARS_MAX = 2_000;

    private final ConfigInstance instance;
    private final EphemeralNode node;
    private final ConfigView view;
    private volatile ConfigVersion applied = ConfigVersion.NONE;

    ConfigSubscriber(
            ConfigStateUpdater updater,
            ConfigInstance instance,
            @Nullable Path lastKnown,
            Consumer<ConfigVersion> applier) {
        this.instance = instance;
        String path = ZnodePath.child(updater.acknowledgements(), instance.id());
        byte[] noVersion = ConfigStateJson.writeAcknowledgement(new Acknowledgement(instance, 0, true, ""));
        this.node = EphemeralNode.of(updater.client(), path, noVersion, true, new MaintainedNode.Listener() {})
                .start();
        this.view = new ConfigView(updater, lastKnown, instance, false);
        SerialExecutor thread = new SerialExecutor(RecipeTimer::background);
        view.follow(version -> thread.execute(() -> {
            if (version.equals(view.version())) {
                apply(applier, version);
            }
        }));
    }

    private void apply(Consumer<ConfigVersion> applier, ConfigVersion version) {
        Acknowledgement answer;
        try {
            applier.accept(version);
            applied = version;
            view.save(version);
            answer = new Acknowledgement(instance, version.number(), true, "");
        } catch (Throwable e) {
            LOG.warn("an instance cannot apply a version instance={} number={}", instance.id(), version.number(), e);
            String message = String.valueOf(e);
            // The server would refuse data that are too long, and the roll-out would wait for them.
            message = message.substring(0, Math.min(MESSAGE_CHARS_MAX, message.length()));
            answer = new Acknowledgement(instance, version.number(), false, message);
        }
        node.updateAsync(ConfigStateJson.writeAcknowledgement(answer)).whenComplete((done, error) -> {
            if (error != null) {
                LOG.debug("an acknowledgement was not written instance={}", instance.id(), error);
            }
        });
    }

    /**
     * Completes when the store can see this instance. Fails if the server refuses its znode, or the client is closed.
     */
    @CheckReturnValue
    public CompletableFuture<Void> joined() {
        return view.callbacks().result(node.established());
    }

    /** Waits for {@link #joined()}. Returns whether that happened in time; if not, the client still tries. */
    public boolean awaitJoined(Duration timeout) throws InterruptedException {
        return RecipeUtils.isInTime(view.client(), this::joined, timeout);
    }

    /** Returns the last version that was applied, or {@link ConfigVersion#NONE}. */
    public ConfigVersion applied() {
        return applied;
    }

    /** Stops following. Completes when the instance's znode is deleted, or will certainly end with its session. */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        view.close();
        return view.callbacks().result(node.closeAsync());
    }

    /** Stops following, as {@link #closeAsync()}, and does not wait until the znode is deleted. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    @Override
    public String toString() {
        return "ConfigSubscriber[" + instance.id() + ", version " + applied.number() + "]";
    }
}
