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
import dev.baton.recipes.internal.statemachine.ElectionMachine;
import dev.baton.recipes.internal.statemachine.ElectionMachine.Input;
import dev.baton.recipes.internal.statemachine.ElectionMachine.Output;
import dev.baton.recipes.internal.statemachine.NotAdmittedReason;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drives one {@link ElectionMachine}. Any thread can add an event. One thread at a time takes the events in order, and
 * executes the outputs of the machine.
 */
final class ElectionDriver {
    private static final Logger LOG = SafeLogger.of(LeaderLatch.class);
    private static final Duration FOREVER = Duration.ofDays(10_000);
    private static final Duration PAUSE_AFTER_REJECTION = Duration.ofSeconds(1);
    private static final long REFUSAL_LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** An input of the machine, with its subject. */
    private record PendingEvent(
            Input input,
            @Nullable Run about,
            @Nullable EndReason why,
            @Nullable HeldNode held,
            @Nullable Resignation resignation) {
        PendingEvent(Input input, @Nullable Run about, @Nullable EndReason why, @Nullable HeldNode held) {
            this(input, about, why, held, null);
        }
    }

    /** The end of a leadership on purpose, and the time until which the latch takes part in no election. */
    private record Resignation(Leadership leadership, long untilNanos) {}

    /**
     * One participation in the election, from the creation of a znode to its end. The driver ignores events of earlier
     * runs.
     */
    private static final class Run {
        private @Nullable ContentionDriver driver;
        private @Nullable Leadership leadership;
        private boolean withdrawn;

        /** Whether the znode was deleted while the leader's task still runs. */
        private boolean releasedDuringTask;
    }

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final LeaderOptions options;
    private final SessionMonitor monitor;
    private final ElectionMachine machine;
    private final AtomicBoolean begun = new AtomicBoolean();
    private volatile boolean closed;
    private final OrderedNotifier<PendingEvent> inbox = new OrderedNotifier<>();
    private final OrderedNotifier<Consumer<LeaderListener>> calls = new OrderedNotifier<>();
    private final LatestLeadership latest = new LatestLeadership();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    // only the thread that takes events uses these
    private final List<Output> outputs = new ArrayList<>();
    private @Nullable Run run;
    private @Nullable HeldNode admitted;
    private @Nullable Resignation pendingCooldown;
    private boolean stopped;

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
        this.machine = new ElectionMachine();
        inbox.subscribe(this::take);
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
        tell(Input.START);
    }

    private void onHealthCheck(boolean healthy) {
        post(new PendingEvent(healthy ? Input.HEALTHY : Input.UNHEALTHY, null, EndReason.UNHEALTHY, null));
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

    /** Ends the given leadership, unless it is over. */
    void resign(Leadership from, Duration cooldown, EndReason reason) {
        Resignation resignation = new Resignation(from, System.nanoTime() + RecipeTimer.boundedNanos(cooldown));
        post(new PendingEvent(Input.RESIGN, null, reason, null, resignation));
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
        tell(Input.STOP);
    }

    void tell(Input input) {
        post(new PendingEvent(input, null, input == Input.STOP ? EndReason.CLOSED : null, null));
    }

    private void post(PendingEvent event) {
        inbox.publish(event);
        inbox.deliver();
    }

    private void take(PendingEvent event) {
        if (event.about() != null && event.about() != run || isOutdated(event)) {
            return;
        }
        if (!mustWait(event)) {
            act(event);
        }
        if (stopped && (run == null || run.releasedDuringTask)) {
            monitor.close();
            gone.complete(null);
            nextLeadership.completeExceptionally(
                    new ClientClosedException(new ErrorContext("lead", path, client.lastZxid()), Applied.NO));
        }
    }

    /** Returns whether the event must wait; then it is posted again later. */
    private boolean mustWait(PendingEvent event) {
        Run own = run;
        return own != null && event.input() == Input.FINISHED && awaitsTask(own, event);
    }

    /**
     * A run ends only when the leader's task has returned. Otherwise this participant could be elected again and do no
     * work.
     */
    private boolean awaitsTask(Run own, PendingEvent end) {
        if (own.leadership == null || own.leadership.taskReturned().isDone()) {
            return false;
        }
        own.releasedDuringTask = true;
        own.leadership.taskReturned().thenRun(() -> post(end));
        return true;
    }

    private void act(PendingEvent event) {
        if (event.input() == Input.ADMITTED && event.held() != null) {
            admitted = event.held();
            // not before the admission: there would be no leadership to end
            admitted.revocation()
                    .thenRun(() -> post(
                            new PendingEvent(Input.REVOCATION_REQUESTED, event.about(), EndReason.PREEMPTED, null)));
        }
        stopped |= event.input() == Input.STOP;
        machine.step(event.input(), outputs);
        List<Output> now = List.copyOf(outputs);
        outputs.clear();
        for (Output output : now) {
            execute(output, event);
        }
        if (event.resignation() != null) {
            coolDown(event.resignation());
        }
        if (event.input() == Input.FINISHED || event.input() == Input.REFUSED) {
            run = now.contains(Output.CONTEND) ? run : null;
        }
    }

    private boolean isOutdated(PendingEvent event) {
        Resignation resignation = event.resignation();
        return switch (event.input()) {
            case RESIGN -> resignation == null || resignation.leadership() != lastLeadership;
            case COOLED_DOWN -> !Objects.equals(resignation, pendingCooldown);
            default -> false;
        };
    }

    /** If a leadership has several resignations, the longest cooldown counts. */
    private void coolDown(Resignation resignation) {
        Resignation before = pendingCooldown;
        if (!machine.isCooling()) {
            pendingCooldown = null;
        } else if (before == null || resignation.untilNanos() - before.untilNanos() > 0) {
            pendingCooldown = resignation;
            var unused = RecipeTimer.afterNanos(
                    resignation.untilNanos() - System.nanoTime(),
                    () -> post(new PendingEvent(Input.COOLED_DOWN, null, null, null, resignation)));
        }
    }

    private void execute(Output output, PendingEvent event) {
        switch (output) {
            case CONTEND -> contend();
            case ANNOUNCE -> announce();
            case END -> endLeadership(event.why() == null ? EndReason.CLOSED : event.why());
            case WITHDRAW -> withdraw();
            case PAUSE -> {
                var unused = RecipeTimer.after(
                        ExponentialBackoff.randomised(PAUSE_AFTER_REJECTION), () -> tell(Input.PAUSE_OVER));
            }
        }
    }

    private void contend() {
        Run next = new Run();
        run = next;
        admitted = null;
        byte[] data = options.id().getBytes(StandardCharsets.UTF_8);
        ContentionSpec spec = ContentionSpec.of(path, options.layout().label(), AdmissionRule.MUTEX, true, FOREVER)
                .withData(() -> data);
        ContentionDriver driver = ContentionDriver.start(monitor, spec, new Caller(next));
        next.driver = driver;
        if (next.withdrawn) {
            driver.abandon();
        }
        driver.finished().thenRun(() -> post(new PendingEvent(Input.FINISHED, next, null, null)));
    }

    private final class Caller implements ContentionDriver.Listener {
        private final Run own;

        Caller(Run own) {
            this.own = own;
        }

        @Override
        public boolean admitted(HeldNode held) {
            held.lost().thenAccept(loss -> post(new PendingEvent(Input.LOST, own, reasonOf(loss), null)));
            post(new PendingEvent(Input.ADMITTED, own, null, held));
            return true;
        }

        @Override
        public void gaveUp(NotAdmittedReason reason, @Nullable Throwable cause) {
            if (reason == NotAdmittedReason.CLOSED) {
                post(new PendingEvent(Input.STOP, own, EndReason.CLIENT_CLOSED, null));
            } else if (reason == NotAdmittedReason.REFUSED && cause != null) {
                refuse(own, cause);
            }
        }

        @Override
        public void lost(LostReason reason) {
            // the end of the run follows
        }
    }

    private void refuse(Run own, Throwable cause) {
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
        post(new PendingEvent(Input.REFUSED, own, null, null));
    }

    private void announce() {
        HeldNode held = admitted;
        if (held == null) {
            throw new IllegalStateException("elected without a node: " + this);
        }
        Leadership elected = new Leadership(held, hasTask);
        leadership = elected;
        lastLeadership = elected;
        if (run != null) {
            run.leadership = elected;
        }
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

    private void endLeadership(EndReason reason) {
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

    private void withdraw() {
        Run now = run;
        HeldNode held = admitted;
        if (now == null) {
            return;
        }
        if (now.leadership == null) {
            leave(now, held);
        } else {
            now.leadership.nodeRemovable().thenRun(() -> leave(now, held));
        }
    }

    private static void leave(Run now, @Nullable HeldNode held) {
        now.withdrawn = true;

        if (held != null) {
            held.release();
        }
        if (now.driver != null) {
            now.driver.abandon();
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
