package dev.baton.recipes.leader;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.HealthChecker;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.contention.SessionMonitor;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.OrderedNotifier;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.SerialExecutor;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drives one {@link ElectionMachine}. Any thread can add an event. One thread at a time takes the events in order, and
 * executes the commands of the machine.
 */
final class ElectionDriver implements ElectionMachine.Commands {
    private static final Logger LOG = SafeLogger.of(LeaderLatch.class);
    private static final Duration FOREVER = Duration.ofDays(10_000);
    private static final Duration PAUSE_AFTER_REJECTION = Duration.ofSeconds(1);
    private static final long REFUSAL_LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final LeaderOptions options;
    private final SessionMonitor monitor;
    private final ElectionMachine machine;
    private final AtomicBoolean begun = new AtomicBoolean();
    private volatile boolean closed;
    private final SerialExecutor serial = new SerialExecutor();
    private final OrderedNotifier<Consumer<LeaderListener>> calls = new OrderedNotifier<>();
    private final LatestLeadership latest = new LatestLeadership();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    // The executor guards these.
    private @Nullable Run run;
    private long cooldownEndNanos;

    /** Whether a leader has a task, which keeps the znode until it returns. */
    private volatile boolean hasTask;

    /** When the last warning about a refusal was logged; 0 before the first. */
    private volatile long refusalLoggedNanos;

    private volatile @Nullable Leadership leadership;
    private volatile @Nullable Leadership lastLeadership;
    private volatile CompletableFuture<Leadership> nextLeadership = new CompletableFuture<>();

    ElectionDriver(BatonClient client, String path, LeaderOptions options) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
        this.options = options;
        this.monitor = new SessionMonitor(client, path);
        this.machine = new ElectionMachine(this);
        calls.subscribe(call -> call.accept(latest));
    }

    boolean isStarted() {
        return begun.get();
    }

    /** Takes part in the election from now on. A second call does nothing. */
    void start(@Nullable LeaderTaskRunner runner) {
        if (closed) {
            throw new IllegalStateException("the latch at " + path + " is closed; create another one");
        }
        if (!begun.compareAndSet(false, true)) {
            return;
        }
        if (runner != null) {
            hasTask = true;
            addRunner(runner);
        }
        HealthCheck health = options.health();
        if (health != null) {
            onHealthCheck(false); // until the first check has succeeded
            HealthChecker checker = new HealthChecker(health, path, this::onHealthCheck);
            checker.start();
            gone.whenComplete((done, error) -> checker.stop());
        }
        post(machine::start);
    }

    private void onHealthCheck(boolean healthy) {
        post(() -> machine.healthChecked(healthy));
    }

    ListenerRegistration addListener(LeaderListener listener) {
        return callbacks.<Consumer<LeaderListener>>subscribe(
                forwarder -> {
                    ListenerRegistration registration =
                            calls.subscribe(forwarder, () -> forwarder.accept(latest.repetition()));
                    calls.deliver();
                    return registration;
                },
                call -> call.accept(listener));
    }

    /** Adds the runner of the leader's task. No callback of the user can delay it. */
    private void addRunner(LeaderTaskRunner runner) {
        SerialExecutor thread = new SerialExecutor(RecipeTimer::background);
        calls.subscribe(call -> thread.execute(() -> call.accept(runner)));
    }

    Optional<Leadership> leadership() {
        return Optional.ofNullable(leadership);
    }

    CompletableFuture<Leadership> elected() {
        CompletableFuture<Leadership> next = nextLeadership;
        Leadership now = leadership;
        return now != null ? CompletableFuture.completedFuture(now) : callbacks.result(next.copy());
    }

    CompletableFuture<Void> gone() {
        return callbacks.result(gone.copy());
    }

    /** Ends the given leadership, unless it is over. If it has several resignations, the longest cooldown counts. */
    void resign(Leadership from, Duration cooldown, EndReason reason) {
        long endNanos = System.nanoTime() + RecipeTimer.boundedNanos(cooldown);
        post(() -> {
            if (from != lastLeadership) {
                return;
            }
            boolean wasCooling = machine.isCooling();
            machine.resign(reason);
            if (machine.isCooling() && (!wasCooling || endNanos - cooldownEndNanos > 0)) {
                cooldownEndNanos = endNanos;
                var unused =
                        RecipeTimer.afterNanos(endNanos - System.nanoTime(), () -> post(() -> endCooldown(endNanos)));
            }
        });
    }

    private void endCooldown(long endNanos) {
        if (endNanos == cooldownEndNanos) {
            machine.cooledDown();
        }
    }

    /** Resigns from the current leadership, or extends the cooldown after the last one. */
    void resign(Duration cooldown) {
        Leadership last = lastLeadership;
        if (last != null) {
            resign(last, cooldown, EndReason.RESIGNED);
        }
    }

    /** Ends the participation. */
    void close() {
        closed = true;
        post(() -> machine.stop(EndReason.CLOSED));
    }

    /** Passes an event to the machine, after those that wait. */
    private void post(Runnable event) {
        serial.execute(() -> {
            event.run();
            if (machine.isStopped() && (run == null || run.releasedDuringTask)) {
                monitor.close();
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
        byte[] data = options.id().getBytes(StandardCharsets.UTF_8);
        ContentionSpec spec = ContentionSpec.of(path, options.layout().label(), AdmissionRule.MUTEX, true, FOREVER)
                .withData(() -> data);
        next.driver = ContentionDriver.start(monitor, spec, next);
        next.driver.finished().thenRun(() -> next.postIfCurrent(next::finish));
    }

    @Override
    public void pause() {
        var unused =
                RecipeTimer.after(ExponentialBackoff.randomised(PAUSE_AFTER_REJECTION), () -> post(machine::pauseOver));
    }

    /** One participation in the election, from the creation of a znode to its end. */
    private final class Run implements ContentionDriver.Listener {
        private @Nullable ContentionDriver driver;
        private @Nullable HeldNode node;
        private @Nullable Leadership leadership;

        /** Whether the znode was deleted while the leader's task still runs. */
        private boolean releasedDuringTask;

        /** Passes an event to the machine, unless this run is over by then. */
        void postIfCurrent(Runnable event) {
            post(() -> {
                if (run == this) {
                    event.run();
                }
            });
        }

        @Override
        public boolean admitted(HeldNode held) {
            held.logNoLoss();
            held.lost().thenAccept(loss -> postIfCurrent(() -> machine.lost(reasonOf(loss))));
            postIfCurrent(() -> {
                node = held;
                // not before the admission: there would be no leadership to end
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
            // the end of the run follows
        }

        /**
         * Ends the run when the leader's task has returned. Otherwise this participant could be elected again and do no
         * work.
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
        long now = System.nanoTime();
        if (refusalLoggedNanos == 0 || now - refusalLoggedNanos > REFUSAL_LOG_NANOS) {
            refusalLoggedNanos = now;
            LOG.warn(
                    "the ensemble refuses this participant, and the latch tries again every second path={} id={}",
                    path,
                    options.id(),
                    cause);
        }
        calls.publish(listener -> listener.onElectionFailed(cause));
        calls.deliver();
    }

    @Override
    public void announce() {
        Run current = run;
        if (current == null || current.node == null) {
            throw new IllegalStateException("elected without a node: " + this);
        }
        HeldNode held = current.node;
        Leadership elected = new Leadership(held, hasTask);
        leadership = elected;
        lastLeadership = elected;
        current.leadership = elected;
        LOG.info("elected path={} id={} {}", path, options.id(), held);
        CompletableFuture<Leadership> waiting = nextLeadership;
        calls.publish(listener -> listener.onElected(elected));
        held.addListener(new LeaseListener(elected));
        calls.deliver();
        waiting.complete(elected);
    }

    /** Reports when a leadership is suspended and when it continues. */
    private final class LeaseListener implements Consumer<LockState> {
        private final Leadership subject;
        private boolean suspended;

        LeaseListener(Leadership subject) {
            this.subject = subject;
        }

        @Override
        public void accept(LockState state) {
            if (state == LockState.SUSPENDED) {
                suspended = true;
                calls.publish(listener -> listener.onSuspended(subject));
            } else if (state == LockState.HELD && suspended) {
                suspended = false;
                calls.publish(listener -> listener.onResumed(subject));
            } else {
                return;
            }
            calls.deliver();
        }
    }

    @Override
    public void end(EndReason reason) {
        Leadership ended = leadership;
        if (ended == null) {
            throw new IllegalStateException("no leadership to end: " + this);
        }
        nextLeadership = new CompletableFuture<>();
        leadership = null;
        ended.end(reason);
        if (reason.isLoss()) {
            LOG.warn("the leadership is lost reason={} path={} id={} {}", reason, path, options.id(), ended);
        } else {
            LOG.info("the leadership has ended reason={} path={} id={} {}", reason, path, options.id(), ended);
        }
        calls.publish(listener -> listener.onEnded(ended, reason));
        calls.deliver();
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
