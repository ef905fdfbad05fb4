package dev.baton.recipes.config;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.node.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A versioned configuration store, which validates and publishes changes and keeps their history. It is thread-safe and
 * does not need to be closed.
 *
 * <ul>
 *   <li><b>Guarantee:</b> a version becomes active and is added to the history in one transaction. Version numbers have
 *       no gaps. The store never publishes anything that the validator rejects.
 *   <li><b>If other clients publish concurrently</b>, the store applies the update to the latest version and validates
 *       the result.
 *   <li><b>If a reply is lost</b>, the change still takes effect exactly once.
 *   <li><b>If the timeout expires</b>, the call fails with {@link dev.baton.client.error.DeadlineExceededException}. If
 *       it expires or the session is lost during the write, the call fails with
 *       {@link dev.baton.client.error.OutcomeUnknownException}.
 *   <li><b>If another client deletes the active version's znode</b>, that version stays active and is the basis for the
 *       next one.
 *   <li><b>If the client is closed</b>, the call fails with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>An application follows the configuration with a {@link #view()}. If it calls {@link #subscribe} instead, each
 * instance also reports whether it has applied a version, and the publisher can wait for that with
 * {@link #awaitApplied}.
 *
 * <p>Each change is bounded by the {@linkplain BatonClient#withTimeout client's timeout}.
 */
public final class ConfigStore {
    private static final int HISTORY_MAX_DEFAULT = 1_000;

    private final ConfigUpdater updater;
    private final Consumer<ConfigVersion> validator;
    private final int maxHistory;

    private ConfigStore(ConfigUpdater updater, Consumer<ConfigVersion> validator, int maxHistory) {
        this.updater = updater;
        this.validator = validator;
        this.maxHistory = maxHistory;
    }

    /** Returns the configuration at a path. Sends no request. */
    public static ConfigStore on(BatonClient client, String path) {
        return new ConfigStore(new ConfigUpdater(client, path), version -> {}, HISTORY_MAX_DEFAULT);
    }

    /** Sets a validator, which rejects a version by throwing an exception. */
    public ConfigStore withValidator(Consumer<ConfigVersion> newValidator) {
        Objects.requireNonNull(newValidator, "validator");
        return new ConfigStore(updater, newValidator, maxHistory);
    }

    /**
     * Sets how many versions the history keeps, at least 1. The default is 1,000. After publishing, the store removes
     * the oldest versions, but never the active one.
     */
    public ConfigStore withMaxHistory(int newMax) {
        Arguments.atLeast("maxHistory", newMax, 1);
        return new ConfigStore(updater, validator, newMax);
    }

    /**
     * Publishes an update as a new version.
     *
     * @throws ConfigRefusedException if the validator rejects the result
     */
    public ConfigVersion publish(ConfigUpdate update) {
        return updater.context().awaitWrite("publish", updater.path(), () -> publishAsync(update));
    }

    /** Asynchronous version of {@link #publish(ConfigUpdate)}. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> publishAsync(ConfigUpdate update) {
        Objects.requireNonNull(update, "update");
        return prunedAfter(() -> publishNext(timeout(), update.author(), update.reason(), update::applyTo));
    }

    /**
     * Publishes the values of an earlier version as a new version.
     *
     * @throws ConfigRefusedException if there is no version with this number, or for the same reasons as
     *     {@link #publish(ConfigUpdate)}
     */
    public ConfigVersion rollback(long number, String author, String reason) {
        return updater.context().awaitWrite("rollback", updater.path(), () -> rollbackAsync(number, author, reason));
    }

    /** Asynchronous version of {@link #rollback(long, String, String)}. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> rollbackAsync(long number, String author, String reason) {
        Arguments.atLeast("version number", number, 0);
        Arguments.notBlank("author", author);
        Arguments.notBlank("reason", reason);
        long nanos = timeout().toNanos();
        long startNanos = System.nanoTime();
        return prunedAfter(() -> Futures.composed(
                updater.history().version(number, Requests.requestLimit(nanos)),
                old -> publishNext(remaining(nanos, startNanos), author, reason, values -> old.values())));
    }

    private static Duration remaining(long timeoutNanos, long startNanos) {
        return Duration.ofNanos(Math.max(1, timeoutNanos - (System.nanoTime() - startNanos)));
    }

    /**
     * Returns the active version, which reflects every publication that any client completed before this call. Apache
     * ZooKeeper can return a stale version shortly after a leader change.
     */
    public ConfigVersion current() {
        return updater.context().awaitRead("current", updater.path(), this::currentAsync);
    }

    /** Asynchronous version of {@link #current}. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> currentAsync() {
        return updater.context().call(updater::readAsync);
    }

    /**
     * Returns a version from the history.
     *
     * @throws ConfigRefusedException if there is no version with this number
     */
    public ConfigVersion version(long number) {
        return updater.context().awaitRead("version", updater.path(), () -> versionAsync(number));
    }

    /** Asynchronous version of {@link #version}. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> versionAsync(long number) {
        Arguments.atLeast("version number", number, 0);
        return updater.context().call(() -> updater.history().version(number));
    }

    /** Returns the sorted numbers of all versions in the history. */
    public List<Long> versionNumbers() {
        return updater.context().awaitRead("versionNumbers", updater.path(), this::versionNumbersAsync);
    }

    /** Asynchronous version of {@link #versionNumbers}. */
    @CheckReturnValue
    public CompletableFuture<List<Long>> versionNumbersAsync() {
        return updater.context().call(() -> updater.history().numbers().thenApply(List::copyOf));
    }

    /**
     * Waits until a fraction of the {@linkplain #subscribe subscribed} instances have applied the active version. An
     * instance that fails to apply it does not end the wait, and one whose session has expired no longer counts.
     *
     * @param number the number of the active version
     * @param fraction from 0 to 1; at least one instance must be subscribed
     * @return the latest acknowledgments. If the timeout expired first, {@link Acknowledgments#isApplied} is false
     * @throws ConfigRefusedException if the version is not active, or is replaced during the wait
     * @throws dev.baton.client.error.NoAuthException if this client lacks permission to read all acknowledgments
     */
    public Acknowledgments awaitApplied(long number, double fraction, Duration timeout) throws InterruptedException {
        return updater.context().await(() -> awaitAppliedAsync(number, fraction, timeout));
    }

    /** Asynchronous version of {@link #awaitApplied}. */
    @CheckReturnValue
    public CompletableFuture<Acknowledgments> awaitAppliedAsync(long number, double fraction, Duration timeout) {
        Arguments.atLeast("version number", number, 0);
        Arguments.fraction("fraction", fraction);
        Arguments.positive(timeout);
        RecipeContext context = updater.context();
        return context.callNow(() -> Waits.whenRoom(
                context,
                timeout,
                left -> AcknowledgmentWait.start(updater, number, fraction, left),
                () -> new Acknowledgments(number, List.of())));
    }

    /** Returns a view that tracks the active version until it is closed. */
    @CheckReturnValue
    public ConfigView view() {
        return new ConfigView(updater, null, false);
    }

    /**
     * Returns a view that tracks the active version and saves it to a file. The view loads the file at startup, as a
     * fallback in case the ensemble is unreachable.
     */
    @CheckReturnValue
    public ConfigView view(Path lastKnownFile) {
        Objects.requireNonNull(lastKnownFile, "lastKnownFile");
        return new ConfigView(updater, lastKnownFile, true);
    }

    /** Returns a view that tracks the active version as a typed value. */
    public <T> TypedConfigView<T> view(ConfigType<T> type) {
        Objects.requireNonNull(type, "type");
        return new TypedConfigView<>(type, new ConfigView(updater, null, false));
    }

    /** Like {@link #view(ConfigType)}, but also saves the last valid version to a file, like {@link #view(Path)}. */
    public <T> TypedConfigView<T> view(ConfigType<T> type, Path lastKnownFile) {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(lastKnownFile, "lastKnownFile");
        return new TypedConfigView<>(type, new ConfigView(updater, lastKnownFile, false));
    }

    /**
     * Applies the active version and each later one, and reports the results to {@link #awaitApplied}, until the
     * subscriber is closed. Returns immediately and subscribes in the background.
     *
     * @param instanceId the id of this application instance, which must be unique and a valid path segment
     */
    public ConfigSubscriber subscribe(String instanceId, ConfigApplier applier) {
        Objects.requireNonNull(applier, "applier");
        return new ConfigSubscriber(updater, instanceId, null, applier);
    }

    /**
     * Like {@link #subscribe(String, ConfigApplier)}, but also saves the last applied version to a file, like
     * {@link #view(Path)}.
     *
     * @param lastKnownFile a file that no other instance uses
     */
    public ConfigSubscriber subscribe(String instanceId, Path lastKnownFile, ConfigApplier applier) {
        Objects.requireNonNull(lastKnownFile, "lastKnownFile");
        Objects.requireNonNull(applier, "applier");
        return new ConfigSubscriber(updater, instanceId, lastKnownFile, applier);
    }

    private Duration timeout() {
        return updater.client().operationTimeout();
    }

    /** Starts a publication and prunes old versions afterwards. The caller does not wait for the pruning. */
    private CompletableFuture<ConfigVersion> prunedAfter(Supplier<CompletableFuture<ConfigVersion>> publish) {
        return updater.context().call(() -> {
            CompletableFuture<ConfigVersion> publication = publish.get();
            publication.thenAccept(version -> {
                if (version.number() > maxHistory) {
                    updater.history().prune(maxHistory, version.number());
                }
            });
            return publication;
        });
    }

    private CompletableFuture<ConfigVersion> publishNext(
            Duration timeout, String author, String reason, UnaryOperator<SortedMap<String, String>> change) {
        String id = UUID.randomUUID().toString();
        return updater.publish(timeout, (active, number) -> {
            ConfigVersion next = new ConfigVersion(
                    number, change.apply(active.values()), author, reason, System.currentTimeMillis(), id);
            try {
                validator.accept(next);
            } catch (Throwable e) {
                throw updater.refused("the validator rejected the version: " + e.getMessage(), e);
            }
            return next;
        });
    }

    @Override
    public String toString() {
        return "ConfigStore[" + updater.path() + "]";
    }
}
