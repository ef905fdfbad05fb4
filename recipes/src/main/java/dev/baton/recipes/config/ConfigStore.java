package dev.baton.recipes.config;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.Incubating;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Requests;
import dev.baton.recipes.internal.node.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A versioned configuration store, which publishes and rolls out changes. It is thread-safe and does not need to be
 * closed.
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
 *       next one. A version that was being rolled out is forgotten; its instances keep it until the next change or
 *       {@link #unstage}.
 *   <li><b>If the client is closed</b>, the call fails with {@link dev.baton.client.error.ClientClosedException}.
 * </ul>
 *
 * <p>{@link #rollOut} performs a canary rollout: it shows a version to some of the instances first, and rolls it back
 * if they fail. While it runs, all other updates fail with {@link ConfigRefusedException}. Tools can perform its steps
 * individually with {@link #stage}, {@link #changeAudience}, {@link #promote} and {@link #unstage}. Instances take part
 * by calling {@link #subscribe}.
 *
 * <p>Each change is bounded by the {@linkplain BatonClient#withTimeout client's timeout}.
 */
public final class ConfigStore {
    private static final SafeLogger LOG = SafeLogger.of(ConfigStore.class);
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

    /** Sets a validator, which rejects a version by throwing an exception. */
    public ConfigStore withValidator(Consumer<ConfigVersion> newValidator) {
        Objects.requireNonNull(newValidator, "validator");
        return new ConfigStore(updater, newValidator, maxHistory);
    }

    /**
     * Sets how many versions the history keeps, at least 1. The default is 1,000. After publishing, the store removes
     * the oldest versions, but never the active one or one that is being rolled out.
     */
    public ConfigStore withMaxHistory(int newMax) {
        Arguments.atLeast("maxHistory", newMax, 1);
        return new ConfigStore(updater, validator, newMax);
    }

    /**
     * Publishes an update as a new version.
     *
     * @throws ConfigRefusedException if the validator rejects the result, or another version is being rolled out
     */
    public ConfigVersion publish(ConfigUpdate update) {
        return updater.context().awaitWrite("publish", updater.path(), () -> publishAsync(update));
    }

    /** Asynchronous version of {@link #publish(ConfigUpdate)}. */
    @CheckReturnValue
    public CompletableFuture<ConfigVersion> publishAsync(ConfigUpdate update) {
        Objects.requireNonNull(update, "update");
        String id = UUID.randomUUID().toString();
        return prunedAfter(() -> updater.change(timeout(), now -> {
            ConfigVersion next = next(now, update.author(), update.reason(), id, update::applyTo);
            return new ConfigStateUpdater.Next(new ConfigState(next, next.number(), null), next, true);
        }));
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
        String id = UUID.randomUUID().toString();
        long nanos = timeout().toNanos();
        long startNanos = System.nanoTime();
        return prunedAfter(() -> Futures.composed(
                updater.history().version(number, Requests.requestLimit(nanos)),
                old -> updater.change(remaining(nanos, startNanos), now -> {
                    ConfigVersion next = next(now, author, reason, id, values -> new TreeMap<>(old.values()));
                    return new ConfigStateUpdater.Next(new ConfigState(next, next.number(), null), next, true);
                })));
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
        return updater.context().call(() -> updater.readAsync().thenApply(ConfigState::current));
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

    /** Returns the sorted numbers of all versions in the history, including those that were rolled back. */
    public List<Long> versionNumbers() {
        return updater.context().awaitRead("versionNumbers", updater.path(), this::versionNumbersAsync);
    }

    /** Asynchronous version of {@link #versionNumbers}. */
    @CheckReturnValue
    public CompletableFuture<List<Long>> versionNumbersAsync() {
        return updater.context().call(() -> updater.history().numbers().thenApply(List::copyOf));
    }

    /**
     * Rolls a new version out to one audience after another, and rolls it back if an instance fails or a step times
     * out. Blocks until the version is active for all instances or for none. The timeouts are those of the plan.
     *
     * <p>If the ensemble does not reply, the call fails and the version stays visible to its last audience. Call
     * {@link #promote} or {@link #unstage} to finish the rollout.
     *
     * <p>Interrupting the thread, or cancelling the future, rolls the version back in the background, unless its
     * promotion has already begun. Closing the client afterwards waits for the rollback, up to the close timeout. If the
     * rollback does not succeed in time, the client logs a warning.
     *
     * @throws ConfigRefusedException for the same reasons as {@link #publish(ConfigUpdate)}
     */
    @Incubating
    public RolloutResult rollOut(ConfigUpdate update, RolloutPlan plan) throws InterruptedException {
        return updater.context().await(() -> rollOutAsync(update, plan));
    }

    /** Asynchronous version of {@link #rollOut}. */
    @CheckReturnValue
    @Incubating
    public CompletableFuture<RolloutResult> rollOutAsync(ConfigUpdate update, RolloutPlan plan) {
        Objects.requireNonNull(update, "update");
        // Give each write at least the timeout of a step, so that a short outage does not leave the version staged.
        Duration patience = plan.stepTimeout().compareTo(timeout()) > 0 ? plan.stepTimeout() : timeout();
        ConfigStateUpdater patient = new ConfigStateUpdater(updater.client().withTimeout(patience), updater.path());
        ConfigStore steps = new ConfigStore(patient, validator, maxHistory);
        return updater.context()
                .call(() -> Futures.composed(
                        steps.stageAsync(update, plan.audiences().get(0), steps::withdraw),
                        version -> RolloutDriver.start(steps, updater, version, plan)));
    }

    /**
     * Unstages the version with this id, if it is staged. Called when a rollout fails or is cancelled during its first
     * write.
     */
    private void withdraw(String id) {
        CompletableFuture<ConfigVersion> withdrawal = updater.change(timeout(), now -> {
            StagedVersion staged = now.staged();
            return unstagedIf(staged != null && staged.version().id().equals(id), now);
        });
        updater.context().delayCloseUntil(withdrawal);
        withdrawal.whenComplete((done, error) -> {
            if (error != null) {
                LOG.warn("the version of an aborted rollout may still be staged path={}", updater.path(), error);
            }
        });
    }

    private static ConfigStateUpdater.Next unstagedIf(boolean staged, ConfigState now) {
        ConfigState next = staged ? new ConfigState(now.current(), now.last(), null) : null;
        return new ConfigStateUpdater.Next(next, now.current(), false);
    }

    /** Returns the version that is being rolled out, if any. */
    @Incubating
    public Optional<StagedVersion> staged() {
        return updater.context().awaitRead("staged", updater.path(), this::stagedAsync);
    }

    /** Asynchronous version of {@link #staged}. */
    @CheckReturnValue
    @Incubating
    public CompletableFuture<Optional<StagedVersion>> stagedAsync() {
        return updater.context().call(() -> updater.readAsync().thenApply(now -> Optional.ofNullable(now.staged())));
    }

    /**
     * Stages a new version, making it visible to an audience. This is the first step of a rollout.
     *
     * @throws ConfigRefusedException for the same reasons as {@link #publish(ConfigUpdate)}
     */
    @Incubating
    public ConfigVersion stage(ConfigUpdate update, Audience audience) {
        return updater.context().awaitWrite("stage", updater.path(), () -> stageAsync(update, audience));
    }

    /** Asynchronous version of {@link #stage(ConfigUpdate, Audience)}. */
    @CheckReturnValue
    @Incubating
    public CompletableFuture<ConfigVersion> stageAsync(ConfigUpdate update, Audience audience) {
        Objects.requireNonNull(update, "update");
        Objects.requireNonNull(audience, "audience");
        return stageAsync(update, audience, id -> {});
    }

    private CompletableFuture<ConfigVersion> stageAsync(ConfigUpdate update, Audience audience, Consumer<String> undo) {
        String id = UUID.randomUUID().toString();
        return prunedAfter(() -> updater.change(
                timeout(),
                now -> {
                    ConfigVersion next = next(now, update.author(), update.reason(), id, update::applyTo);
                    StagedVersion staged = new StagedVersion(next, audience);
                    return new ConfigStateUpdater.Next(
                            new ConfigState(now.current(), next.number(), staged), next, true);
                },
                () -> undo.accept(id)));
    }

    /**
     * Changes the audience that sees a staged version.
     *
     * @throws ConfigRefusedException if the version is not staged
     */
    @Incubating
    public ConfigVersion changeAudience(long number, Audience audience) {
        return updater.context()
                .awaitWrite("changeAudience", updater.path(), () -> changeAudienceAsync(number, audience));
    }

    /** Asynchronous version of {@link #changeAudience(long, Audience)}. */
    @CheckReturnValue
    @Incubating
    public CompletableFuture<ConfigVersion> changeAudienceAsync(long number, Audience audience) {
        Arguments.atLeast("version number", number, 0);
        Objects.requireNonNull(audience, "audience");
        return updater.context()
                .call(() -> updater.change(timeout(), now -> {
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
    @Incubating
    public ConfigVersion promote(long number) {
        return updater.context().awaitWrite("promote", updater.path(), () -> promoteAsync(number));
    }

    /** Asynchronous version of {@link #promote(long)}. */
    @CheckReturnValue
    @Incubating
    public CompletableFuture<ConfigVersion> promoteAsync(long number) {
        Arguments.atLeast("version number", number, 0);
        return updater.context()
                .call(() -> updater.change(timeout(), now -> {
                    if (now.staged() == null && now.current().number() == number) {
                        return new ConfigStateUpdater.Next(null, now.current(), false);
                    }
                    ConfigVersion version = requireStaged(now, number);
                    return new ConfigStateUpdater.Next(new ConfigState(version, now.last(), null), version, false);
                }));
    }

    /**
     * Rolls back a staged version. The instances that saw it reapply the active version.
     *
     * @return the active version
     * @throws ConfigRefusedException if the version is already active for all instances
     */
    @Incubating
    public ConfigVersion unstage(long number) {
        return updater.context().awaitWrite("unstage", updater.path(), () -> unstageAsync(number));
    }

    /** Asynchronous version of {@link #unstage(long)}. */
    @CheckReturnValue
    @Incubating
    public CompletableFuture<ConfigVersion> unstageAsync(long number) {
        Arguments.atLeast("version number", number, 0);
        return updater.context()
                .call(() -> updater.change(timeout(), now -> {
                    if (now.current().number() == number) {
                        throw updater.refused("version " + number + " is already active for all instances", null);
                    }
                    return unstagedIf(now.stages(number), now);
                }));
    }

    /**
     * Waits until a fraction of the instances that see a version have applied it.
     *
     * @param fraction from 0 to 1; at least one instance must see the version
     * @return the latest acknowledgements. If the timeout expired first, {@link Acknowledgements#isApplied} is false
     * @throws ConfigRefusedException if no instance can see the version anymore
     * @throws dev.baton.client.error.NoAuthException if this client lacks permission to read all acknowledgements
     */
    @Incubating
    public Acknowledgements awaitApplied(long number, double fraction, Duration timeout) throws InterruptedException {
        return updater.context().await(() -> awaitAppliedAsync(number, fraction, timeout));
    }

    /** Asynchronous version of {@link #awaitApplied}. */
    @CheckReturnValue
    @Incubating
    public CompletableFuture<Acknowledgements> awaitAppliedAsync(long number, double fraction, Duration timeout) {
        Arguments.atLeast("version number", number, 0);
        Arguments.fraction("fraction", fraction);
        Arguments.positive(timeout);
        RecipeContext context = updater.context();
        return context.callNow(() -> Waits.whenRoom(
                context,
                timeout,
                left -> RolloutMonitor.await(updater, number, fraction, left),
                () -> new Acknowledgements(number, List.of())));
    }

    /** Returns a view that tracks the active version until it is closed. */
    @CheckReturnValue
    public ConfigView view() {
        return new ConfigView(updater, null, null, false);
    }

    /**
     * Returns a view that tracks the active version and saves it to a file. The view loads the file at startup, as a
     * fallback in case the ensemble is unreachable.
     */
    @CheckReturnValue
    public ConfigView view(Path lastKnownFile) {
        Objects.requireNonNull(lastKnownFile, "lastKnownFile");
        return new ConfigView(updater, lastKnownFile, null, true);
    }

    /** Returns a view that tracks the active version as a typed value. */
    public <T> TypedConfigView<T> view(ConfigType<T> type) {
        Objects.requireNonNull(type, "type");
        return new TypedConfigView<>(type, new ConfigView(updater, null, null, false));
    }

    /** Like {@link #view(ConfigType)}, but also saves the last valid version to a file, like {@link #view(Path)}. */
    public <T> TypedConfigView<T> view(ConfigType<T> type, Path lastKnownFile) {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(lastKnownFile, "lastKnownFile");
        return new TypedConfigView<>(type, new ConfigView(updater, lastKnownFile, null, false));
    }

    /**
     * Applies each version that an instance should see, and reports the result to the store.
     */
    @Incubating
    public ConfigSubscriber subscribe(ConfigInstance instance, ConfigApplier applier) {
        Objects.requireNonNull(applier, "applier");
        return new ConfigSubscriber(updater, instance, null, applier);
    }

    /**
     * Like {@link #subscribe(ConfigInstance, ConfigApplier)}, but also saves the last applied version to a file, like
     * {@link #view(Path)}.
     *
     * @param lastKnownFile a file that no other instance uses
     */
    @Incubating
    public ConfigSubscriber subscribe(ConfigInstance instance, Path lastKnownFile, ConfigApplier applier) {
        Objects.requireNonNull(lastKnownFile, "lastKnownFile");
        Objects.requireNonNull(applier, "applier");
        return new ConfigSubscriber(updater, instance, lastKnownFile, applier);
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
                    updater.history().prune(maxHistory, updater);
                }
            });
            return publication;
        });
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
            throw updater.refused("the validator rejected the version: " + e.getMessage(), e);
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
