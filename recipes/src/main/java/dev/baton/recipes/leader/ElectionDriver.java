package dev.baton.recipes.leader;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.HealthChecker;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.contention.ParticipantLayout;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.NodeWatch;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives one {@link ElectionMachine}. The methods that the latch uses may be called from any thread; the state is
 * confined to the event loop.
 */
final class ElectionDriver implements ElectionMachine.Commands {
    private static final SafeLogger LOG = SafeLogger.of(LeaderLatch.class);
    private static final Duration FOREVER = Duration.ofDays(10_000);
    private static final Duration PAUSE_AFTER_REJECTION = Duration.ofSeconds(1);

    private final RecipeContext context;
    private final Executor callbacks;
    private final BatonClient client;
    private final String path;
    private final LeaderOptions options;
    private final ElectionMachine machine;
    private final FailureLog failures;
    private final EventFutures<Leadership> electionFutures = new EventFutures<>(this::observeElection);
    private volatile boolean begun;
    private volatile boolean closed;
    private final LeaderEvents events = new LeaderEvents();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    private @Nullable Run run;
    private long cooldownEndNanos;
    private Timer cooldownTimer = Timer.NONE;
    private ListenerRegistration layoutWatch = () -> {};

    /** Whether a task runs while this participant leads. If so, the znode is kept until the task returns. */
    private boolean hasTask;

    private volatile @Nullable Leadership leadership;
    private @Nullable Leadership lastLeadership;
    private boolean started;
    private CompletableFuture<Leadership> nextLeadership = new CompletableFuture<>();

    ElectionDriver(BatonClient client, String path, LeaderOptions options) {
        this.context = RecipeContext.of(client);
        this.callbacks = context.newHolderQueue();
        this.client = context.client();
        this.path = path;
        this.options = options;
        this.failures = new FailureLog(LOG, path);
        this.machine = new ElectionMachine(this);
    }

    boolean isStarted() {
        return begun;
    }

    RecipeContext context() {
        return context;
    }

    /** Joins the election. Further calls have no effect. */
    void start(@Nullable LeaderTaskRunner runner) {
        if (closed) {
            throw new IllegalStateException("the latch at " + path + " is closed; create a new one");
        }
        begun = true;
        context.execute(() -> begin(runner));
    }

    private void begin(@Nullable LeaderTaskRunner runner) {
        if (started) {
            return;
        }
        started = true;
        if (runner != null) {
            hasTask = true;
            // Use a dedicated worker, so that no callback can delay the task and the task's executor cannot block the
            // event loop.
            var unused = events.add(context.newWorker(), runner);
        }
        HealthCheck health = options.health();
        if (health != null) {
            onHealthCheck(false); // unhealthy until the first check succeeds
            HealthChecker checker = new HealthChecker(context, health, path, this::onHealthCheck);
            checker.start();
            gone.whenComplete((done, error) -> checker.stop());
        }
        ListenerRegistration closeStep = context.beforeClose(() -> {
            // Post an empty event, because the driver checks after every event whether the client is closing.
            post(() -> {});
            return CompletableFuture.completedFuture(null);
        });
        gone.whenComplete((done, error) -> closeStep.close());
        post(machine::start);
    }

    private void onHealthCheck(boolean healthy) {
        post(() -> machine.healthChecked(healthy));
    }

    ListenerRegistration addListener(LeaderListener listener) {
        return events.add(callbacks, listener);
    }

    ListenerRegistration addListener(Consumer<Leadership> onElected, Consumer<EndReason> onEnded) {
        return events.add(callbacks, onElected, onEnded);
    }

    Optional<Leadership> leadership() {
        return Optional.ofNullable(leadership).filter(current -> !current.hasEnded());
    }

    CompletableFuture<Leadership> elected() {
        return electionFutures.get();
    }

    private CompletableFuture<Leadership> observeElection() {
        // If the leadership is currently held, return it immediately. Otherwise ask the event loop, which alone can
        // tell whether a leadership with an expired lease has ended.
        return leadership()
                .filter(Leadership::isHeld)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> context.callNow(() -> Futures.copyOf(nextLeadership)));
    }

    CompletableFuture<Void> gone() {
        return context.observe(gone, callbacks);
    }

    /**
     * Resigns from the given leadership unless it is already over. If called more than once, the longest cooldown
     * applies.
     */
    void resign(Leadership from, Duration cooldown, EndReason reason) {
        from.renounce();
        long endNanos = System.nanoTime() + RecipeContext.nanos(cooldown);
        post(() -> {
            if (from != lastLeadership) {
                return;
            }
            boolean wasCooling = machine.isCooling();
            machine.resign(reason);
            if (machine.isCooling() && (!wasCooling || endNanos - cooldownEndNanos > 0)) {
                cooldownEndNanos = endNanos;
                cooldownTimer.cancel();
                cooldownTimer = context.scheduleNanos(endNanos - System.nanoTime(), () -> post(machine::cooledDown));
            }
        });
    }

    /** Resigns from the current leadership, or extends the cooldown after the last one. */
    void resign(Duration cooldown) {
        Leadership current = leadership;
        if (current != null) {
            resign(current, cooldown, EndReason.RESIGNED);
            return;
        }
        context.execute(() -> {
            // Only extend the cooldown after the previous leadership. If a new leadership has begun since resign() was
            // called, the caller did not mean to resign from it.
            if (lastLeadership != null && leadership == null) {
                resign(lastLeadership, cooldown, EndReason.RESIGNED);
            }
        });
    }

    /** Leaves the election. */
    void close() {
        closed = true;
        leadership().ifPresent(Leadership::renounce);
        post(() -> machine.stop(EndReason.CLOSED));
    }

    /** Queues an event for the state machine, behind any pending events. */
    private void post(Runnable event) {
        context.execute(() -> {
            event.run();
            // Stop the state machine if the client is closing. An active candidacy would detect that by itself, but
            // there is no candidacy during a cooldown or while the health check is failing.
            if (run == null && (context.isClosing() || client.state().isFinal())) {
                machine.stop(EndReason.CLIENT_CLOSED);
            }
            if (machine.isStopped() && (run == null || run.releasedDuringTask)) {
                cooldownTimer.cancel();
                gone.complete(null);
                nextLeadership.completeExceptionally(
                        new ClientClosedException(new ErrorContext("lead", path, client.lastZxid()), Applied.NO));
            }
        });
    }

    @Override
    public void contend() {
        Run next = new Run();
        run = next;
        next.driver = ContentionDriver.start(context, spec(), next);
        next.driver.finished().thenRun(() -> next.postIfCurrent(next::finish));
    }

    private ContentionSpec spec() {
        byte[] data = options.id().getBytes(StandardCharsets.UTF_8);
        // Use the admission rule for writers, which always lists the participants again before admitting one. The
        // previous leader may have stepped down because a participant from an incompatible client library joined, and
        // only a new listing reveals that participant.
        return ContentionSpec.of(path, options.layout().label(), AdmissionRule.WRITER, true, FOREVER)
                .withData(() -> data);
    }

    /** Steps down if a participant joins that ignores our znode and therefore considers itself the leader. */
    private ListenerRegistration watchLayouts(Leadership elected) {
        ContentionSpec spec = spec();
        return NodeWatch.follow(client, path, this::children, names -> {
            Throwable mismatch = ParticipantLayout.findMismatch(client, spec, names);
            if (mismatch != null) {
                resign(elected, PAUSE_AFTER_REJECTION, EndReason.LAYOUT_MISMATCH);
                post(() -> reportRefusal(mismatch));
            }
        });
    }

    private CompletableFuture<List<String>> children() {
        return client.getChildrenAsync(path).thenApply(NodeChildren::names).exceptionally(error -> {
            Failures.ignoring(NoNodeException.class, error);
            return List.of();
        });
    }

    @Override
    public void pause() {
        context.schedule(ExponentialBackoff.randomized(PAUSE_AFTER_REJECTION), () -> post(machine::backoffElapsed));
    }

    /** One candidacy in the election, from the creation of its znode to its deletion. */
    private final class Run implements ContentionDriver.Listener {
        private @Nullable ContentionDriver driver;
        private @Nullable HeldNode node;
        private @Nullable Leadership leadership;

        /** Whether the znode was deleted while the leader's task was still running. */
        private boolean releasedDuringTask;

        /** Passes an event to the state machine, unless this candidacy is over by then. */
        void postIfCurrent(Runnable event) {
            post(() -> {
                if (run == this) {
                    event.run();
                }
            });
        }

        @Override
        public boolean admitted(HeldNode held) {
            held.suppressLossWarning();
            held.lost().thenAccept(loss -> postIfCurrent(() -> machine.lost(reasonOf(loss))));
            postIfCurrent(() -> {
                node = held;
                // Listen for revocation requests only after admission. Before that, there is no leadership to revoke.
                held.revocation().thenRun(() -> postIfCurrent(machine::revocationRequested));
                machine.admitted();
            });
            return true;
        }

        @Override
        public void gaveUp(NotAdmittedReason reason, @Nullable Throwable cause) {
            if (reason == NotAdmittedReason.CLOSED) {
                postIfCurrent(() -> machine.stop(EndReason.CLIENT_CLOSED));
            } else if (reason == NotAdmittedReason.REFUSED && cause != null) {
                reportRefusal(cause);
                postIfCurrent(() -> {
                    run = null;
                    machine.refused();
                });
            }
        }

        @Override
        public void lost(LostReason reason) {
            // Nothing to do: the state machine is notified when this candidacy finishes.
        }

        /**
         * Finishes this candidacy once the leader's task has returned. Otherwise the participant could be re-elected
         * while its previous task is still running.
         */
        void finish() {
            if (leadership == null || leadership.taskReturned().isDone()) {
                run = null;
                machine.finished();
            } else {
                releasedDuringTask = true;
                leadership.taskReturned().thenRun(() -> postIfCurrent(this::finish));
            }
        }

        void removeNode() {
            if (node != null) {
                node.release();
            }
            if (driver != null) {
                driver.abandon();
            }
        }
    }

    private void reportRefusal(Throwable cause) {
        if (closed) {
            return;
        }
        failures.failed("cannot join the election as " + options.id() + "; retrying every second", cause);
        events.failed(cause);
    }

    @Override
    public void announce() {
        Run current = run;
        if (current == null || current.node == null) {
            throw new IllegalStateException("elected without a node: " + this);
        }
        HeldNode held = current.node;
        Leadership elected = new Leadership(held, hasTask, callbacks);
        context.keepSessionUntil(elected.taskReturned());
        leadership = elected;
        lastLeadership = elected;
        current.leadership = elected;
        LOG.info("elected path={} id={} {}", path, options.id(), held);
        if (closed) {
            elected.renounce(); // close() was called just before this leadership began, so end it here
        }
        events.elected(elected);
        var unused = held.addListener(Runnable::run, state -> {
            if (events.leaseChanged(elected, state)) {
                context.execute(() -> logLeaseChange(held, state)); // not here, where the znode's monitor is held
            }
        });
        layoutWatch = watchLayouts(elected);
        nextLeadership.complete(elected);
    }

    private void logLeaseChange(HeldNode held, LockState state) {
        if (state == LockState.SUSPENDED) {
            LOG.warn(
                    "the leadership is suspended, because the session lease is running out path={} id={} token={}",
                    path,
                    options.id(),
                    held.fencingToken());
        } else {
            LOG.info("the leadership has resumed path={} id={} token={}", path, options.id(), held.fencingToken());
        }
    }

    @Override
    public void end(EndReason reason) {
        Leadership ended = leadership;
        if (ended == null) {
            throw new IllegalStateException("cannot step down because this participant is not the leader: " + this);
        }
        nextLeadership = new CompletableFuture<>();
        leadership = null;
        layoutWatch.close();
        ended.end(reason);
        if (reason.isLoss()) {
            LOG.warn("the leadership is lost reason={} path={} id={} {}", reason, path, options.id(), ended);
        } else {
            LOG.info("the leadership has ended reason={} path={} id={} {}", reason, path, options.id(), ended);
        }
        events.ended(ended, reason);
    }

    @Override
    public void withdraw() {
        Run current = run;
        if (current != null && current.leadership != null) {
            current.leadership.nodeRemovable().thenRun(current::removeNode);
        } else if (current != null) {
            current.removeNode();
        }
    }

    private static EndReason reasonOf(LostReason loss) {
        return switch (loss) {
            case SESSION_LOST -> EndReason.SESSION_LOST;
            case NODE_DELETED -> EndReason.NODE_DELETED;
            case NODE_REPLACED, UNVERIFIABLE -> EndReason.UNVERIFIABLE;
            case CLIENT_CLOSED -> EndReason.CLIENT_CLOSED;
            case REVOKED, HELD_TOO_LONG -> EndReason.PREEMPTED;
            case UNHEALTHY -> EndReason.UNHEALTHY;
        };
    }

    @Override
    public String toString() {
        return options.id() + " " + machine;
    }
}
