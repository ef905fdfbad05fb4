package dev.baton.recipes.leader;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A participant of a leader election: among all participants at a path, the ensemble elects one leader at a time.
 * Thread-safe.
 *
 * <p>{@link #start} or {@link #runWhileLeader} makes this process a participant, and {@link #close} ends that. In
 * between, the latch takes part in the next election after each leadership. Participants lead in the order in which
 * they reached the ensemble.
 *
 * <ul>
 *   <li><b>The connection breaks</b>, or the session lease is about to end: {@link Leadership#isHeld()} returns false,
 *       and listeners receive {@link LeaderListener#onSuspended}. After the reconnection the client reads its znode
 *       again. If it is unchanged, the same leadership continues.
 *   <li><b>The session is lost</b>, or another client deletes the znode: the leadership ends. The latch takes part
 *       again with a new znode.
 *   <li><b>The client is closed:</b> the leadership ends, and the latch takes part in no further election.
 *   <li><b>The creation of the znode has no reply:</b> the client finds the znode by its unique name. It leaves no
 *       znode behind.
 * </ul>
 *
 * <p>The znodes are those of Curator's {@code LeaderLatch}, or of its {@code LeaderSelector} with
 * {@link LeaderOptions.Layout#SELECTOR}, so clients of both kinds elect one leader. Each participant has an ephemeral
 * znode {@code _c_<uuid>-latch-<number>} with its id as data. The lowest number leads; each other participant watches
 * the znode before its own.
 */
public final class LeaderLatch implements AutoCloseable {
    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final LeaderOptions options;
    private final ElectionDriver driver;

    private LeaderLatch(BatonClient client, String path, LeaderOptions options) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = RecipeUtils.path(path);
        this.options = options;
        this.driver = new ElectionDriver(client, path, options);
    }

    /**
     * Returns a latch with {@link LeaderOptions#DEFAULT}, whose id is the host name and the process id. Sends no
     * request.
     */
    @CheckReturnValue
    public static LeaderLatch on(BatonClient client, String path) {
        return on(client, path, LeaderOptions.DEFAULT);
    }

    /** Returns a latch with the id that other participants see, see {@link LeaderOptions#of}. Sends no request. */
    @CheckReturnValue
    public static LeaderLatch on(BatonClient client, String path, String id) {
        return on(client, path, LeaderOptions.of(id));
    }

    /**
     * Returns a latch. Sends no request.
     *
     * @param path any path except the root; only for this election, without other children
     */
    @CheckReturnValue
    public static LeaderLatch on(BatonClient client, String path, LeaderOptions options) {
        return new LeaderLatch(client, path, options);
    }

    /** Returns the path of the election. */
    public String path() {
        return path;
    }

    /**
     * Takes part in the election from now on. A second call does nothing.
     *
     * @throws IllegalStateException if the latch is closed
     */
    public LeaderLatch start() {
        driver.start(null);
        return this;
    }

    /**
     * Takes part in the election from now on, and runs a task whenever this process leads. Each leadership calls the
     * task once, on a new daemon thread, and never before the previous call has returned.
     *
     * <ul>
     *   <li><b>The leadership ends</b>, or the client can soon no longer prove it: the latch interrupts the task.
     *       {@link #close}, {@link #resign}, a failed health check and a revocation end the leadership, but the znode
     *       stays until the task has returned. So no other process leads meanwhile, unless the session ends or
     *       {@link LeaderOptions#withRevocationGrace} sets a limit.
     *   <li><b>The task returns:</b> the leadership ends, and the latch takes part again, behind the participants that
     *       wait.
     *   <li><b>The task throws:</b> the latch logs the exception and ends the leadership. It takes part again after one
     *       second.
     * </ul>
     *
     * @throws IllegalStateException if the latch was started before, or is closed
     */
    public LeaderLatch runWhileLeader(LeaderTask task) {
        return runWhileLeader(task, run -> {
            Thread thread = new Thread(run, "baton-leader-" + path);
            thread.setDaemon(true);
            thread.start();
        });
    }

    /**
     * Runs a task whenever this process leads, as {@link #runWhileLeader(LeaderTask)}, on threads of an executor.
     *
     * @param executor runs each call on another thread than the caller's. If it rejects one, the latch logs that and
     *     ends the leadership. It takes part again after one second
     */
    public LeaderLatch runWhileLeader(LeaderTask task, Executor executor) {
        if (driver.isStarted()) {
            throw new IllegalStateException("the latch at " + path
                    + " was started before; call runWhileLeader instead of start, and only once");
        }
        driver.start(new LeaderTaskRunner(driver, options.revocationGrace(), executor, task));
        return this;
    }

    /**
     * Adds a listener, which receives the current leadership first, if there is one, and then each change, in order.
     */
    public ListenerRegistration addListener(LeaderListener listener) {
        return driver.addListener(listener);
    }

    /**
     * Adds two callbacks, which receive the current leadership first, if there is one, and then each beginning and end
     * of a leadership. They must not block, see {@link LeaderListener}.
     *
     * @param onElected receives each leadership when it begins
     * @param onEnded receives the reason when a leadership ends
     */
    public ListenerRegistration addListener(Consumer<Leadership> onElected, Consumer<EndReason> onEnded) {
        return addListener(new LeaderListener() {
            @Override
            public void onElected(Leadership leadership) {
                onElected.accept(leadership);
            }

            @Override
            public void onEnded(Leadership leadership, EndReason reason) {
                onEnded.accept(reason);
            }
        });
    }

    /** Returns whether this client can prove that it leads now. Sends no request. */
    public boolean isLeader() {
        return driver.leadership().filter(Leadership::isHeld).isPresent();
    }

    /**
     * Returns the current leadership of this process, if there is one. It can be suspended, see
     * {@link Leadership#isHeld()}.
     */
    public Optional<Leadership> leadership() {
        return driver.leadership();
    }

    /**
     * Returns a future of the current leadership of this process, or of its next one.
     *
     * @return fails with {@link dev.baton.client.error.ClientClosedException} if the latch or the client is closed
     *     before. Dependent stages must not block
     */
    @CheckReturnValue
    public CompletableFuture<Leadership> elected() {
        return driver.elected();
    }

    /**
     * Waits for {@link #elected()}. Call {@link #start} first.
     *
     * @return whether this process was elected in time. The leadership can be suspended or end at any moment, see
     *     {@link #isLeader()}
     */
    @CheckReturnValue
    public boolean await(Duration timeout) throws InterruptedException {
        return RecipeUtils.isInTime(client, this::elected, timeout);
    }

    /**
     * Ends the leadership of this process, if there is one, so that the next participant can lead.
     *
     * @param cooldown how long this latch takes part in no election; zero to take part at once, behind the participants
     *     that wait. The longest time counts if there are several calls
     */
    public void resign(Duration cooldown) {
        if (cooldown.isNegative()) {
            throw new IllegalArgumentException("cooldown is " + cooldown + "; it must not be negative");
        }
        driver.resign(cooldown);
    }

    /** Returns all participants in their order, as the connected server knows them. The first one leads. */
    public List<Participant> participants() throws InterruptedException {
        return RecipeUtils.await(client, this::participantsAsync);
    }

    /** Returns all participants, as {@link #participants()}. */
    @CheckReturnValue
    public CompletableFuture<List<Participant>> participantsAsync() {
        return callbacks.unwrappedResult(ElectionParticipants.listWithValues(client, path));
    }

    /**
     * Asks the leader to end its leadership: a latch of Baton does so with {@link EndReason#PREEMPTED}. Curator's
     * clients ignore the request, and lose their id, because the request replaces the data of their znode.
     *
     * @return the leader that received the request, or empty if there is none
     */
    public Optional<Participant> requestRevocation() throws InterruptedException {
        return RecipeUtils.await(client, this::requestRevocationAsync);
    }

    /** Asks the leader to end its leadership, as {@link #requestRevocation()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<Participant>> requestRevocationAsync() {
        return callbacks.unwrappedResult(ElectionParticipants.askLeader(client, path));
    }

    /**
     * Ends the participation. If this process leads, the leadership ends at once, but behind a call of a
     * listener that is under way.
     *
     * @return completes, never exceptionally, when the znode is deleted or certain to end with its session
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        driver.close();
        return driver.gone();
    }

    /** Ends the participation, as {@link #closeAsync()}, and does not wait until the znode is deleted. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    @Override
    public String toString() {
        return "LeaderLatch[" + path + ", " + driver + "]";
    }
}
