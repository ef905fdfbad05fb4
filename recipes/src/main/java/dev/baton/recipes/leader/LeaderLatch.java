package dev.baton.recipes.leader;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A participant in a leader election. Among all participants at a path, the ensemble elects one leader at a time.
 * Thread-safe.
 *
 * <p>Join the election with {@link #start} or {@link #runWhileLeader}, and leave it with {@link #close}. In between,
 * the latch automatically rejoins whenever its leadership ends. Participants become leader in the order in which their
 * requests reached the ensemble.
 *
 * <ul>
 *   <li><b>If the connection is lost</b>, the leadership continues as long as the session lease lasts.
 *   <li><b>If the session lease is about to expire</b>, {@link Leadership#isHeld()} returns false and listeners receive
 *       {@link LeaderListener#onSuspended}. If the client then renews the lease and finds its znode unchanged, the same
 *       leadership resumes.
 *   <li><b>If the session expires</b>, or another client deletes the znode, the leadership ends and the latch rejoins
 *       with a new znode.
 *   <li><b>If the client is closed</b>, the leadership ends and the latch does not rejoin.
 *   <li><b>If the reply to the create request is lost</b>, the client finds the znode by its unique name, so no
 *       orphaned znode is left behind.
 * </ul>
 *
 * <p>The znode layout is that of Curator's {@code LeaderLatch}, or of its {@code LeaderSelector} with
 * {@link LeaderOptions.Layout#SELECTOR}, so Baton and Curator clients can take part in the same election. Each
 * participant has an ephemeral znode {@code _c_<uuid>-latch-<number>} whose data is its id. The participant with the
 * lowest number leads, and every other participant watches its predecessor.
 */
public final class LeaderLatch implements AutoCloseable {
    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final LeaderOptions options;
    private final ElectionDriver driver;

    private LeaderLatch(BatonClient client, String path, LeaderOptions options) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = Arguments.path(path);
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

    /**
     * Returns a latch with the given id, which other participants can see. Sends no request. See
     * {@link LeaderOptions#of}.
     */
    @CheckReturnValue
    public static LeaderLatch on(BatonClient client, String path, String id) {
        return on(client, path, LeaderOptions.of(id));
    }

    /**
     * Returns a latch with the given options. Sends no request.
     *
     * @param path any path except the root; it must be dedicated to this election and have no other children
     */
    @CheckReturnValue
    public static LeaderLatch on(BatonClient client, String path, LeaderOptions options) {
        Objects.requireNonNull(options, "options");
        return new LeaderLatch(client, path, options);
    }

    /** Returns the path of the election. */
    public String path() {
        return path;
    }

    /**
     * Joins the election. Further calls have no effect.
     *
     * @throws IllegalStateException if the latch is closed
     */
    public LeaderLatch start() {
        driver.start(null);
        return this;
    }

    /**
     * Joins the election and runs a task whenever this process is the leader. The task is called once per leadership,
     * on a new daemon thread, and never before the previous call has returned.
     *
     * <ul>
     *   <li><b>If the leadership ends</b>, or its lease is about to expire, the latch interrupts the task.
     *       {@link #close}, {@link #resign}, a failed health check and a revocation all end the leadership, but the
     *       znode remains until the task has returned. No other process can lead in the meantime, unless the session
     *       expires or {@link LeaderOptions#withRevocationGrace} sets a limit.
     *   <li><b>If the client is closed</b>, the latch interrupts the task. To allow a graceful shutdown, the session
     *       stays open until the task has returned. After the close timeout, the client leaves the session to expire.
     *   <li><b>If the task returns</b>, the leadership ends and the latch rejoins behind the waiting participants.
     *   <li><b>If the task throws an exception</b>, the latch logs it, ends the leadership and rejoins after one
     *       second.
     * </ul>
     *
     * @throws IllegalStateException if the latch has already been started, or is closed
     */
    public LeaderLatch runWhileLeader(LeaderTask task) {
        return runWhileLeader(
                task, run -> context.newThread("baton-leader-" + path, run).start());
    }

    /**
     * Like {@link #runWhileLeader(LeaderTask)}, but runs the task on the given executor.
     *
     * @param executor must not run the task on the submitting thread. If it rejects the task, the latch logs the
     *     rejection, ends the leadership and rejoins after one second
     */
    public LeaderLatch runWhileLeader(LeaderTask task, Executor executor) {
        Objects.requireNonNull(task, "task");
        Objects.requireNonNull(executor, "executor");
        if (driver.isStarted()) {
            throw new IllegalStateException("the latch at " + path
                    + " has already been started; call runWhileLeader instead of start, and only once");
        }
        driver.start(new LeaderTaskRunner(driver, options.revocationGrace(), executor, task));
        return this;
    }

    /**
     * Adds a listener, which receives the current leadership first, if there is one, and then each change, in order.
     */
    public ListenerRegistration addListener(LeaderListener listener) {
        Objects.requireNonNull(listener, "listener");
        return driver.addListener(listener);
    }

    /**
     * Adds callbacks that start and stop the leader's work. They follow {@link #isLeader()} and strictly alternate,
     * beginning with the first one, which is called immediately if this process is already the leader. They must not
     * block; see {@link LeaderListener}.
     *
     * <p>A lost connection causes no call as long as the session lease lasts. When the lease is about to expire, and so
     * before another process can be elected, the second callback receives {@link EndReason#LEASE_EXPIRING}. If the
     * leadership then resumes, the first one receives the same {@link Leadership} again.
     *
     * @param onElected called when a leadership begins or resumes
     * @param onEnded called when it is suspended or ends. The next leader does not wait for this call to return; for
     *     that, use {@link #runWhileLeader(LeaderTask)}
     */
    public ListenerRegistration addListener(Consumer<Leadership> onElected, Consumer<EndReason> onEnded) {
        Objects.requireNonNull(onElected, "onElected");
        Objects.requireNonNull(onEnded, "onEnded");
        return driver.addListener(onElected, onEnded);
    }

    /** Returns whether this client can currently prove that it is the leader. Sends no request. */
    public boolean isLeader() {
        return driver.leadership().filter(Leadership::isHeld).isPresent();
    }

    /** Returns this process's current leadership, if any. It may be suspended; see {@link Leadership#isHeld()}. */
    public Optional<Leadership> leadership() {
        return driver.leadership();
    }

    /**
     * Returns a future that completes with this process's current leadership, or else with its next one.
     *
     * @return a future that fails with {@link dev.baton.client.error.ClientClosedException} if the latch or the client
     *     is closed first. Dependent stages must not block
     */
    @CheckReturnValue
    public CompletableFuture<Leadership> elected() {
        return driver.elected();
    }

    /**
     * Waits for {@link #elected()} to complete. Call {@link #start} first.
     *
     * @return whether this process was elected before the timeout. The leadership can be suspended or end at any
     *     moment; see {@link #isLeader()}
     */
    @CheckReturnValue
    public boolean await(Duration timeout) throws InterruptedException {
        context.blocking().checkMayWait();
        return context.awaitCompletion(this::elected, timeout);
    }

    /**
     * Gives up this process's leadership, if any, so that the next participant can lead.
     *
     * @param cooldown how long this latch stays out of the election; zero to rejoin immediately, behind the waiting
     *     participants. If called more than once, the longest cooldown applies
     */
    public void resign(Duration cooldown) {
        Arguments.notNegative("cooldown", cooldown);
        driver.resign(cooldown);
    }

    /** Returns all participants in order, as seen by the connected server. The first one is the leader. */
    public List<Participant> participants() {
        return context.awaitRead("participants", path, this::participantsAsync);
    }

    /** Asynchronous version of {@link #participants()}. */
    @CheckReturnValue
    public CompletableFuture<List<Participant>> participantsAsync() {
        return context.call(() -> ElectionParticipants.listWithValues(client, path));
    }

    /**
     * Asks the leader to resign. A Baton latch does so with {@link EndReason#PREEMPTED}. Curator clients ignore the
     * request, and lose their id because the request overwrites the data of their znode.
     *
     * @return the leader that received the request, or empty if there is none
     */
    public Optional<Participant> requestRevocation() {
        return context.awaitWrite("requestRevocation", path, this::requestRevocationAsync);
    }

    /** Asynchronous version of {@link #requestRevocation()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<Participant>> requestRevocationAsync() {
        return context.call(view -> ElectionParticipants.askLeader(view, path));
    }

    /**
     * Leaves the election. If this process is the leader, the leadership ends immediately. Listeners are notified after
     * any listener call that is in progress.
     *
     * @return a future that completes, never exceptionally, when the znode is deleted or is certain to disappear with
     *     its session
     */
    @CheckReturnValue
    public CompletableFuture<Void> closeAsync() {
        driver.close();
        return driver.gone();
    }

    /** Leaves the election like {@link #closeAsync()}, without waiting for the znode to be deleted. */
    @Override
    public void close() {
        var unused = closeAsync();
    }

    @Override
    public String toString() {
        return "LeaderLatch[" + path + ", " + driver + "]";
    }
}
