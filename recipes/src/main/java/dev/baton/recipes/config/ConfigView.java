package dev.baton.recipes.config;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.LastKnownFile;
import dev.baton.recipes.internal.node.Listeners;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A local, continuously updated view of a configuration's active version. {@link #version()} sends no request.
 * Thread-safe.
 *
 * <p>The view keeps the last known version while disconnected, and also if another client deletes the znode. If the
 * ensemble is unreachable at startup, it shows the version saved in its file, if there is one.
 */
public final class ConfigView implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(ConfigView.class);

    private final RecipeContext context;
    private final String path;
    private final @Nullable LastKnownFile file;
    private final boolean savesAll;
    private final CompletableFuture<ConfigVersion> ready = new CompletableFuture<>();
    private final Listeners<ConfigVersion> listeners = new Listeners<>();
    private final ListenerRegistration watch;
    private final EventFutures<ConfigVersion> readyFutures = new EventFutures<>(this::observeReady);
    private volatile ConfigVersion version = ConfigVersion.NONE;

    /**
     * Starts tracking a configuration.
     *
     * @param savesAll whether the view saves every version to the file; otherwise only {@link #save} does
     */
    ConfigView(ConfigUpdater updater, @Nullable Path lastKnown, boolean savesAll) {
        this.context = updater.context();
        this.path = updater.current();
        this.savesAll = savesAll;
        this.file = lastKnown == null ? null : new LastKnownFile(lastKnown, context.newWorker());
        load(); // load synchronously, because the caller needs the version immediately
        this.watch = NodeWatch.start(
                updater.client(), path, this::onSnapshot, () -> ready.completeExceptionally(updater.closed()));
    }

    /** Returns the last known version, or {@link ConfigVersion#NONE}. */
    public ConfigVersion version() {
        return version;
    }

    /**
     * Returns a future that completes when the view has first read the active version, with {@link ConfigVersion#NONE}
     * if nothing has been published. It fails with {@link dev.baton.client.error.ClientClosedException} if the client
     * is closed first, and is cancelled if the view is closed first.
     */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> ready() {
        return readyFutures.get();
    }

    private CompletableFuture<ConfigVersion> observeReady() {
        return context.observe(ready);
    }

    RecipeContext context() {
        return context;
    }

    /** Adds a listener that runs on a worker instead of the callback thread. */
    void follow(Executor worker, Consumer<ConfigVersion> listener) {
        var unused = listeners.add(worker, listener);
    }

    /** Waits for {@link #ready()} to complete. Returns whether the view was ready before the timeout. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return context.awaitCompletion(this::ready, timeout);
    }

    /**
     * Adds a listener, which receives the last known version as soon as there is one, and then each newer version. If
     * several versions arrive in quick succession, it may receive only the last.
     *
     * @param listener called serially on the client's callback thread. Exceptions that it throws are logged
     */
    public ListenerRegistration addListener(Consumer<ConfigVersion> listener) {
        return listeners.add(context::callback, listener);
    }

    /** Stops tracking the configuration. {@link #version()} still returns the last known version. */
    @Override
    public void close() {
        listeners.close();
        watch.close();
        ready.cancel(false);
    }

    private void load() {
        List<byte[]> saved = file == null ? null : file.load();
        if (saved == null || saved.size() != 1) {
            return;
        }
        try {
            version = VersionJson.read(saved.get(0));
            listeners.publish(version);
        } catch (IOException e) {
            LOG.warn("ignoring a saved file that contains no valid configuration path={}", path, e);
        }
    }

    private void onSnapshot(NodeSnapshot snapshot) {
        if (snapshot.bytes().length == 0 && version.number() > 0) {
            LOG.warn(
                    "the znode is missing or empty, keeping the last version path={} number={}",
                    path,
                    version.number());
            ready.complete(version);
            return;
        }
        ConfigVersion next;
        try {
            next = VersionJson.read(snapshot.bytes());
        } catch (IOException e) {
            LOG.warn("the znode contains no valid configuration, keeping the last version path={}", path, e);
            return;
        }
        boolean changed = !next.equals(version);
        version = next;
        if (changed && savesAll) {
            save(next);
        }
        if (changed) {
            listeners.publish(next);
        }
        ready.complete(next);
    }

    /** Writes a version to the file, if there is one. */
    void save(ConfigVersion known) {
        if (file != null) {
            file.save(List.of(VersionJson.write(known)));
        }
    }

    String path() {
        return path;
    }

    @Override
    public String toString() {
        return "ConfigView[" + path + ", version " + version.number() + "]";
    }
}
