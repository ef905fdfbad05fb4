package dev.baton.recipes.aborts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.session.Receipts;
import dev.baton.recipes.internal.node.NodeCleaner;
import dev.baton.simulation.hosted.TestHost;
import dev.baton.testing.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A single recipe call that is aborted in one particular way at one particular point. {@link RecipeCalls} describes the
 * calls.
 */
public final class AbortedCall implements RequestListener {
    private static final Duration SESSION = Duration.ofSeconds(6);
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofMinutes(10);

    /** How long to wait for a recipe to finish any retries. It exceeds the longest backoff of any recipe. */
    private static final Duration SETTLE = Duration.ofMillis(1_500);

    /**
     * The value that selects aborting the call while the client has no connection. Any other value n aborts it while
     * its n-th request is awaiting a reply.
     */
    private static final int DISCONNECTED = 0;

    private static final int MOMENTS_MAX = 16;

    /** The ways to abort a call. */
    public enum Abort {
        INTERRUPT_FIRST(true),
        INTERRUPT(true),
        CANCEL(false),
        TIMEOUT(true),
        TIMEOUT_ASYNC(false),
        CLOSE_RECIPE(true),
        CLOSE_RECIPE_ASYNC(false),
        CLOSE_CLIENT(true),
        CLOSE_CLIENT_ASYNC(false);

        final boolean blocking;

        Abort(boolean blocking) {
            this.blocking = blocking;
        }

        boolean is(String kind) {
            return name().startsWith(kind);
        }
    }

    interface Step {
        void run() throws Exception;
    }

    interface Setup {
        void prepare(AbortedCall call) throws Exception;
    }

    /** Aborts one call in one way, at each possible point in turn. */
    public static final class Sweep implements Callable<Void> {
        private final String name;
        private final Abort abort;

        public Sweep(String name, String abort) {
            this.abort = Abort.valueOf(abort);
            this.name = name;
        }

        @Override
        public Void call() throws Exception {
            List<String> failures = new ArrayList<>();
            try (BatonClient other = BatonClient.connect(TestHost.connectString())) {

                boolean more = true;
                for (int moment = DISCONNECTED; more && moment <= MOMENTS_MAX; moment++) {
                    AbortedCall call = new AbortedCall(other, abort, moment);
                    try {
                        call.run(RecipeCalls.all().get(name));
                    } catch (AssertionError e) {
                        failures.add(abort + " at moment " + moment + ": " + e.getMessage());
                    } finally {
                        call.link.heal();
                        call.session.close();
                        call.link.close();
                    }
                    more = call.reached.isDone() && !(abort == Abort.INTERRUPT_FIRST && moment > DISCONNECTED);
                }
            }
            assertThat(failures).as(name).isEmpty();
            return null;
        }
    }

    // ---- for the setup ----

    final BatonClient client;
    final BatonClient other;
    final String path;
    final Duration timeout;
    final Abort abort;

    /** What the call has returned or thrown. */
    Object result;

    Throwable error;

    /** Whether the call has been aborted. */
    boolean aborted;

    private final FaultProxy link;
    private final BatonClient session;
    private final int moment;
    private final CompletableFuture<Void> reached = new CompletableFuture<>();
    private final List<AutoCloseable> owned = new ArrayList<>();
    private Callable<?> blocking;
    private Supplier<CompletableFuture<?>> async;
    private AutoCloseable recipe;
    private Step unblock = () -> {};
    private Step check = () -> {};
    private boolean plain;
    private boolean untimed;
    private boolean started;
    private boolean keptFlag;
    private int requests;

    private AbortedCall(BatonClient other, Abort abort, int moment) {
        this.other = other;
        this.abort = abort;
        this.moment = moment;
        path = "/" + abort + "-" + moment + "/recipe";
        timeout = abort.is("TIMEOUT") ? SHORT : LONG;
        link = FaultProxy.to(TestHost.connectString().split(",", 2)[0]);
        session = BatonClient.connect(ClientOptions.of(link.connectString())
                .withSessionTimeout(SESSION)
                .withRequestListener(this));
        client = session.withTimeout(timeout);
    }

    /** Sets the blocking and the asynchronous form of the call. Either may be null. */
    AbortedCall is(Callable<?> blockingCall, Supplier<CompletableFuture<?>> asyncCall) {
        blocking = blockingCall;
        async = asyncCall;
        return this;
    }

    AbortedCall isVoid(Step blockingCall, Supplier<CompletableFuture<?>> asyncCall) {
        return is(
                () -> {
                    blockingCall.run();
                    return null;
                },
                asyncCall);
    }

    /**
     * Declares that the call is a single plain request, which must not change any more data once it has been aborted.
     */
    AbortedCall plain() {
        plain = true;
        return this;
    }

    /** Sets the step that would unblock the call. It runs after the abort, when the call must no longer react. */
    AbortedCall unblockedBy(Step step) {
        unblock = step;
        return this;
    }

    AbortedCall checking(Step step) {
        check = step;
        return this;
    }

    /** Registers the object whose {@code close} must terminate the call. */
    <T extends AutoCloseable> T recipe(T closeable) {
        recipe = closeable;
        return own(closeable);
    }

    /** Declares that the call under test creates the recipe object itself. */
    AbortedCall createsRecipe() {
        recipe = () -> {};
        return this;
    }

    /** Registers something to close before the checks. */
    <T extends AutoCloseable> T own(T closeable) {
        owned.add(0, closeable);
        return closeable;
    }

    static void pass(Duration time) throws InterruptedException {
        try {
            new CompletableFuture<Void>().get(time.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            // Expected: the future never completes, so this only lets virtual time pass.
        }
    }

    // ---- the run ----

    @Override
    public Pending onStart(String operation, String node) {
        if (started && ++requests == moment && !aborted) {
            link.hold(FaultProxy.Direction.TO_CLIENT);
            reached.complete(null);
        }
        return null;
    }

    @Override
    public void onEnd(String operation, String node, long elapsedNanos, BatonException failure) {
        // Only the start of a request matters to this listener.
    }

    private void run(Setup setup) throws Exception {
        session.sync("/");
        setup.prepare(this);
        if ((abort.blocking ? blocking : async) == null || (abort.is("CLOSE_RECIPE") && recipe == null)) {
            unblock.run();
            closeOwned();
            return;
        }
        long sessionId = session.sessionId();
        if (moment == DISCONNECTED) {
            link.refuse();
            link.cut();
            pass(Duration.ofMillis(20));
            reached.complete(null);
        }
        started = true;
        CompletableFuture<?> call = abort.blocking ? new CompletableFuture<>() : async.get();
        Thread thread = abort.blocking ? startBlocking(call) : null;
        pass(Duration.ofMillis(100));

        boolean wasOpen = !call.isDone();
        abort(call, thread);
        pass(abort.is("TIMEOUT") ? SHORT.multipliedBy(3) : Duration.ofMillis(50));
        aborted = true;
        Map<String, String> before = plain && call.isDone() ? tree() : null;
        link.heal();
        pass(SETTLE);
        if (!call.isDone() && abort.is("CLOSE_CLIENT")) {
            pass(SESSION);
        }
        // A future that only reports a state, such as ready(), has no timeout.
        assertThat(call.isDone() || (abort == Abort.TIMEOUT_ASYNC && call.cancel(false) && untimed))
                .as("the call has completed")
                .isTrue();
        takeOutcome(call);
        if (abort.is("INTERRUPT") && (wasOpen || abort == Abort.INTERRUPT_FIRST)) {
            assertThat(error instanceof InterruptedException || keptFlag)
                    .as("the interrupt is reported")
                    .isTrue();
        }

        unblock.run();
        pass(Duration.ofMillis(300));
        if (before != null) {
            Map<String, String> after = tree();
            assertThat(before).as("data before the connection came back").containsAllEntriesOf(after);
            before.values().removeIf(data -> data.equals("[]")); // the server may remove empty containers
            assertThat(after).as("data at the end").containsAllEntriesOf(before);
        }
        Object value = result instanceof Optional<?> optional ? optional.orElse(null) : result;
        if (value instanceof AutoCloseable handle) {
            handle.close();
            pass(Duration.ofMillis(100));
        }
        check.run();
        closeOwned();
        if (!abort.is("CLOSE_CLIENT")) {
            assertNothingIsLeft(sessionId);
        }
    }

    /** Declares that the asynchronous form has no timeout, and does not complete until it is unblocked. */
    AbortedCall untimed() {
        untimed = true;
        return this;
    }

    @SuppressWarnings("unchecked")
    private Thread startBlocking(CompletableFuture<?> call) {
        Thread thread = new Thread(() -> {
            if (abort == Abort.INTERRUPT_FIRST) {
                Thread.currentThread().interrupt();
            }
            try {
                Object value = blocking.call();
                keptFlag = Thread.interrupted();
                ((CompletableFuture<Object>) call).complete(value);
            } catch (Exception e) {
                keptFlag = Thread.interrupted();
                call.completeExceptionally(e);
            }
        });
        thread.start();
        return thread;
    }

    private void abort(CompletableFuture<?> call, Thread thread) throws Exception {
        if (abort == Abort.INTERRUPT && !call.isDone()) {
            thread.interrupt();
        } else if (abort == Abort.CANCEL) {
            call.cancel(false);
        } else if (abort.is("CLOSE_RECIPE")) {
            recipe.close();
        } else if (abort.is("CLOSE_CLIENT")) {
            var unused = session.closeAsync();
        }
    }

    private void takeOutcome(CompletableFuture<?> call) {
        call.whenComplete((value, failure) -> {
            result = value;
            error = failure instanceof CompletionException ? failure.getCause() : failure;
        });
        if (error != null) {
            assertThat(error)
                    .isInstanceOfAny(
                            InterruptedException.class,
                            CancellationException.class,
                            BatonException.class,
                            abort.is("CLOSE_RECIPE") ? IllegalStateException.class : BatonException.class);
        }
    }

    private void closeOwned() throws Exception {
        for (AutoCloseable each : owned) {
            each.close();
        }
    }

    private void assertNothingIsLeft(long sessionId) throws InterruptedException {
        // Wait for two cleanup passes. The client deletes the parent znodes of its locks once they are idle, and may
        // need a second pass for their ancestors.
        pass(SETTLE.plus(NodeCleaner.IDLE.multipliedBy(2)));
        requests = 0;
        pass(SETTLE.multipliedBy(2));
        assertThat(requests).as("requests after the call was aborted").isZero();
        assertThat(session.sessionId()).as("session").isEqualTo(sessionId);
        // Receipts belong to the session and not to a call: they are reused, and never deleted.
        assertThat(session.getEphemerals("/"))
                .as("ephemeral znodes")
                .allMatch(node -> node.startsWith(Receipts.PARENT + "/"));
        assertThat(TestHost.watchedPaths(sessionId)).as("watches").isEmpty();
    }

    private Map<String, String> tree() throws InterruptedException {
        other.sync("/");
        Map<String, String> tree = new TreeMap<>();
        read(path.substring(0, path.lastIndexOf('/')), tree);
        return tree;
    }

    private void read(String node, Map<String, String> tree) throws InterruptedException {
        try {
            byte[] data = other.getData(node).data();
            tree.put(node, Arrays.toString(data == null ? new byte[0] : data));
            for (String child : other.getChildren(node).names()) {
                read(node + "/" + child, tree);
            }
        } catch (NoNodeException e) {
            tree.remove(node);
        }
    }
}
