package dev.baton.recipes.config;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Publishes versions of a configuration. Thread-safe; needs no {@code close}.
 *
 * <ul>
 *   <li><b>Guarantee:</b> one transaction makes a version active and adds it to the history. The numbers of versions
 *       have no gaps. The store publishes nothing that the validator rejects.
 *   <li><b>Other clients publish at the same time:</b> the store applies the update to the newest version and validates
 *       the result.
 *   <li><b>The connection breaks before the reply:</b> the store looks for the version in the history.
 *   <li><b>The time is up:</b> the call fails with {@link dev.baton.client.error.DeadlineExceededException} if nothing
 *       was published. It fails with {@link dev.baton.client.error.OutcomeUnknownException} if the store could not find
 *       out.
 *   <li><b>Another client deletes the znode of the active version:</b> that version stays active and is the base of the
 *       next one. The store forgets a version that was being rolled out.
 *   <li><b>The client is closed:</b> the call fails with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>{@link #rollOut} shows a version to a part of the instances first, and rolls it back if they fail. While it runs,
 * all other updates fail with {@link ConfigRefusedException}. {@link #stage}, {@link #changeAudience}, {@link #promote}
 * and {@link #unstage} are its steps, for tools. Instances take part by {@link #subscribe}.
 *
 * <p>Each change ends after the {@linkplain BatonClient#withTimeout timeout of the client}.
 */
public final class ConfigStore {
    private static final int HISTORY_MAX_DEFAULT = 1_000;

    private final ConfigStateUpdater updater;
    private final Consumer<ConfigVersion> validator;
    private final int maxHistory;

    private ConfigStore(ConfigStateUpdater updater, Consumer<ConfigVersion> validator, int maxHistory) {
        this.updater = updater;
        this.validator = validator;
        this.maxHistory = maxHistory;
    }

    /** Returns the configuration at a path. Sends no request. */
    public static ConfigStore on(BatonClient client, String path) {
        return new ConfigStore(new ConfigStateUpdater(client, path), version -> {}, HISTORY_MAX_DEFAULT);
    }

    /** Sets a validator. It must throw an exception for a version that must not be published. */
    public ConfigStore withValidator(Consumer<ConfigVersion> newValidator) {
        return new ConfigStore(updater, newValidator, maxHistory);
    }

    /**
     * Sets how many versions the history keeps, at least 1. Default 1,000. After a publication the store removes the
     * oldest versions, but never the active one or one that is being rolled out.
     */
    public ConfigStore withMaxHistory(int newMax) {
        if (newMax < 1) {
            throw new IllegalArgumentException("maxHistory is " + newMax + "; it must be at least 1");
        }
        return new ConfigStore(updater, validator, newMax);
    }

    /**
     * Publishes an update as a new version.
     *
     * @throws ConfigRefusedException if the validator rejects the result, or another version is being rolled out
     */
    public ConfigVersion publish(ConfigUpdate update) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> publishAsync(update));
    }

    /** Does the same as {@link #publish(ConfigUpdate)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> publishAsync(ConfigUpdate update) {
        String id = UUID.randomUUID().toString();
        return prunedAfter(updater.change(timeout(), now -> {
            ConfigVersion next = next(now, update.author(), update.reason(), id, update::applyTo);
            return new ConfigStateUpdater.Next(new ConfigState(next, next.number(), null), next, true);
        }));
    }

    /**
     * Publishes the values of an earlier version as a new version.
     *
     * @throws ConfigRefusedException if there is no version with this number, and for the reasons of
     *     {@link #publish(ConfigUpdate)}
     */
    public ConfigVersion rollback(long number, String author, String reason) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> rollbackAsync(number, author, reason));
    }

    /** Does the same as {@link #rollback(long, String, String)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> rollbackAsync(long number, String author, String reason) {
        String id = UUID.randomUUID().toString();
        long nanos = timeout().toNanos();
        long startNanos = System.nanoTime();
        return prunedAfter(RecipeUtils.unwrapFailures(updater.history()
                .version(number, RecipeUtils.requestLimit(nanos))
                .thenCompose(old -> updater.change(remaining(nanos, startNanos), now -> {
                    ConfigVersion next = next(now, author, reason, id, values -> new TreeMap<>(old.values()));
                    return new ConfigStateUpdater.Next(new ConfigState(next, next.number(), null), next, true);
                }))));
    }

    private static Duration remaining(long timeoutNanos, long startNanos) {
        return Duration.ofNanos(Math.max(1, timeoutNanos - (System.nanoTime() - startNanos)));
    }

    /**
     * Returns the active version. The result includes every publication that any client has completed before this call.
     */
    public ConfigVersion current() throws InterruptedException {
        return RecipeUtils.await(updater.client(), this::currentAsync);
    }

    /** Does the same as {@link #current} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> currentAsync() {
        return updater.callbacks().unwrappedResult(updater.readAsync().thenApply(ConfigState::current));
    }

    /**
     * Returns a version of the history.
     *
     * @throws ConfigRefusedException if there is no version with this number
     */
    public ConfigVersion version(long number) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> versionAsync(number));
    }

    /** Does the same as {@link #version} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> versionAsync(long number) {
        return updater.callbacks().unwrappedResult(updater.history().version(number));
    }

    /** Returns the numbers of all versions in the history, in order. They include versions that were rolled back. */
    public List<Long> versionNumbers() throws InterruptedException {
        return RecipeUtils.await(updater.client(), this::versionNumbersAsync);
    }

    /** Does the same as {@link #versionNumbers} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<List<Long>> versionNumbersAsync() {
        return updater.callbacks().unwrappedResult(updater.history().numbers().thenApply(List::copyOf));
    }

    /**
     * Shows a new version to one audience after the other, and rolls it back if an instance fails or a step takes
     * too long. Waits until the version is active for all instances, or for none. The plan limits the time.
     *
     * <p>If the ensemble does not reply, the call fails and the version stays visible to its last audience.
     * {@link #promote} or {@link #unstage} then ends the roll-out.
     *
     * @throws ConfigRefusedException for the reasons of {@link #publish(ConfigUpdate)}
     */
    public RolloutResult rollOut(ConfigUpdate update, RolloutPlan plan) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> rollOutAsync(update, plan));
    }

    /** Does the same as {@link #rollOut} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<RolloutResult> rollOutAsync(ConfigUpdate update, RolloutPlan plan) {
        // each write can take as long as a step, so that a short outage does not leave the version staged
        ConfigStateUpdater patient =
                new ConfigStateUpdater(updater.client().withTimeout(plan.stepTimeout()), updater.path());
        ConfigStore steps = new ConfigStore(patient, validator, maxHistory);
        return updater.callbacks()
                .unwrappedResult(steps.stageAsync(update, plan.audiences().get(0))
                        .thenCompose(version -> RolloutDriver.start(steps, updater, version, plan)));
    }

    /** Returns the version that is being rolled out. */
    public Optional<StagedVersion> staged() throws InterruptedException {
        return RecipeUtils.await(updater.client(), this::stagedAsync);
    }

    /** Does the same as {@link #staged} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Optional<StagedVersion>> stagedAsync() {
        return updater.callbacks()
                .unwrappedResult(updater.readAsync().thenApply(now -> Optional.ofNullable(now.staged())));
    }

    /**
     * Shows a new version to an audience. This is the first step of a roll-out.
     *
     * @throws ConfigRefusedException for the reasons of {@link #publish(ConfigUpdate)}
     */
    public ConfigVersion stage(ConfigUpdate update, Audience audience) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> stageAsync(update, audience));
    }

    /** Does the same as {@link #stage(ConfigUpdate, Audience)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> stageAsync(ConfigUpdate update, Audience audience) {
        String id = UUID.randomUUID().toString();
        return prunedAfter(updater.change(timeout(), now -> {
            ConfigVersion next = next(now, update.author(), update.reason(), id, update::applyTo);
            StagedVersion staged = new StagedVersion(next, audience);
            return new ConfigStateUpdater.Next(new ConfigState(now.current(), next.number(), staged), next, true);
        }));
    }

    /**
     * Shows a staged version to another audience.
     *
     * @throws ConfigRefusedException if the version is not staged
     */
    public ConfigVersion changeAudience(long number, Audience audience) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> changeAudienceAsync(number, audience));
    }

    /** Does the same as {@link #changeAudience(long, Audience)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> changeAudienceAsync(long number, Audience audience) {
        return updater.callbacks().result(updater.change(timeout(), now -> {
            ConfigVersion version = requireStaged(now, number);
            ConfigState next = new ConfigState(now.current(), now.last(), new StagedVersion(version, audience));
            return new ConfigStateUpdater.Next(next, version, false);
        }));
    }

    /**
     * Makes a staged version active for all instances.
     *
     * @throws ConfigRefusedException if the version is not staged
     */
    public ConfigVersion promote(long number) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> promoteAsync(number));
    }

    /** Does the same as {@link #promote(long)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> promoteAsync(long number) {
        return updater.callbacks().result(updater.change(timeout(), now -> {
            if (now.staged() == null && now.current().number() == number) {
                return new ConfigStateUpdater.Next(null, now.current(), false);
            }
            ConfigVersion version = requireStaged(now, number);
            return new ConfigStateUpdater.Next(new ConfigState(version, now.last(), null), version, false);
        }));
    }

    /**
     * Rolls a staged version back. Its instances apply the active version again.
     *
     * @return the active version
     * @throws ConfigRefusedException if the version is already active for all instances
     */
    public ConfigVersion unstage(long number) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> unstageAsync(number));
    }

    /** Does the same as {@link #unstage(long)} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> unstageAsync(long number) {
        return updater.callbacks().result(updater.change(timeout(), now -> {
            if (now.current().number() == number) {
                throw updater.refused("version " + number + " is active for all instances", null);
            }
            ConfigState next = now.stages(number) ? new ConfigState(now.current(), now.last(), null) : null;
            return new ConfigStateUpdater.Next(next, now.current(), false);
        }));
    }

    /**
     * Waits until a fraction of the instances that see a version have applied it.
     *
     * @param fraction 0 to 1; at least one instance must see the version
     * @return the acknowledgements that are known at the end. {@link Acknowledgements#isApplied} is false if the time
     *     was up before
     * @throws ConfigRefusedException if no instance can see the version any more
     */
    public Acknowledgements awaitApplied(long number, double fraction, Duration timeout) throws InterruptedException {
        return RecipeUtils.await(updater.client(), () -> awaitAppliedAsync(number, fraction, timeout));
    }

    /** Does the same as {@link #awaitApplied} and returns a future. */
    @CheckReturnValue
    public CompletableFuture<Acknowledgements> awaitAppliedAsync(long number, double fraction, Duration timeout) {
        return updater.callbacks().result(RolloutMonitor.await(updater, number, fraction, timeout));
    }

    /** Follows the active version until the result is closed. */
    @CheckReturnValue
    public ConfigView view() {
        return new ConfigView(updater, null, null, false);
    }

    /**
     * Follows the active version, and writes it to a file. The view reads the file at the start, for the case that it
     * cannot reach the ensemble.
     */
    @CheckReturnValue
    public ConfigView view(Path lastKnownFile) {
        return new ConfigView(updater, lastKnownFile, null, true);
    }

    /** Follows the active version as a value of a type. */
    public <T> TypedConfigView<T> view(ConfigType<T> type) {
        return new TypedConfigView<>(type, new ConfigView(updater, null, null, false));
    }

    /**
     * Does the same as {@link #view(ConfigType)}, and writes the last valid version to a file, as {@link #view(Path)}
     * does.
     */
    public <T> TypedConfigView<T> view(ConfigType<T> type, Path lastKnownFile) {
        return new TypedConfigView<>(type, new ConfigView(updater, lastKnownFile, null, false));
    }

    /**
     * Applies each version that an instance should see, and reports the result to the store.
     *
     * @param applier applies a version, or throws an exception. The client calls it once at a time, on a
     *     separate thread
     */
    public ConfigSubscriber subscribe(ConfigInstance instance, Consumer<ConfigVersion> applier) {
        return new ConfigSubscriber(updater, instance, null, applier);
    }

    /**
     * Does the same as {@link #subscribe(ConfigInstance, Consumer)}, and writes the last applied version to a file, as
     * {@link #view(Path)} does.
     *
     * @param lastKnownFile a file that no other instance uses
     */
    public ConfigSubscriber subscribe(ConfigInstance instance, Path lastKnownFile, Consumer<ConfigVersion> applier) {
        return new ConfigSubscriber(updater, instance, lastKnownFile, applier);
    }

    private Duration timeout() {
        return updater.client().operationTimeout();
    }

    /** Removes old versions after a publication. The caller does not wait for that. */
    private CompletableFuture<ConfigVersion> prunedAfter(CompletableFuture<ConfigVersion> publication) {
        publication.thenAccept(version -> {
            if (version.number() > maxHistory) {
                updater.history().prune(maxHistory, updater);
            }
        });
        return updater.callbacks().result(publication);
    }

    private ConfigVersion next(
            ConfigState now, String author, String reason, String id, UnaryOperator<SortedMap<String, String>> change) {
        StagedVersion staged = now.staged();
        if (staged != null) {
            throw updater.refused(
                    "version " + staged.version().number() + " is being rolled out; promote or unstage it first", null);
        }
        ConfigVersion next = new ConfigVersion(
                now.last() + 1,
                change.apply(new TreeMap<>(now.current().values())),
                author,
                reason,
                System.currentTimeMillis(),
                id);
        try {
            validator.accept(next);
        } catch (Throwable e) {
            throw updater.refused("the validator rejects it: " + e.getMessage(), e);
        }
        return next;
    }

    private ConfigVersion requireStaged(ConfigState now, long number) {
        StagedVersion staged = now.staged();
        if (staged == null || staged.version().number() != number) {
            throw updater.refused("version " + number + " is not being rolled out", null);
        }
        return staged.version();
    }

    @Override
    public String toString() {
        return "ConfigStore[" + updater.path() + "]";
    }
}
