package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.internal.statemachine.SessionEvents;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A task on one znode that continues across connections and sessions. It handles one event at a time, and calls
 * {@link #proceed} after each, unless the client is disconnected or the task is backing off. A new connection cuts a
 * backoff short. Confined to the event loop.
 */
abstract class SessionTask implements SessionEvents {
    final RecipeContext context;
    final BatonClient client;
    final String verb;
    final String path;

    private @Nullable ListenerRegistration states;
    private Timer pause = Timer.NONE;

    private boolean up;
    private boolean ended;

    /** The current session; 0 if there is none. */
    long session;

    /** The number of consecutive failures, each of which lengthens the next backoff. */
    int failures;

    SessionTask(BatonClient client, String verb, String path) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.verb = verb;
        this.path = path;
    }

    /** Sends any requests that the task needs next. */
    abstract void proceed();

    /** Fails the task with a fatal error. Implementations must call {@link #end}. */
    abstract void fail(Throwable error);

    /** Returns whether the task can use a read-only server, whose data may be stale. */
    boolean acceptsReadOnlyServer() {
        return false;
    }

    final void begin() {
        tell(() -> {
            states = context.addStateListener(change -> tell(() -> stateChanged(change)));
            if (client.state() == ConnectionState.READ_ONLY && acceptsReadOnlyServer()) {
                sessionUp(client.sessionId());
            } else {
                Sessions.firstEventOf(client).accept(this);
            }
        });
    }

    private void stateChanged(ConnectionStateChange change) {
        if (change.state() == ConnectionState.READ_ONLY && acceptsReadOnlyServer()) {
            sessionUp(change.newSessionId());
        } else {
            Sessions.eventOf(change).accept(this);
        }
    }

    /** Queues an event behind all earlier ones. It is dropped if the task has finished. */
    final void tell(Runnable event) {
        context.execute(() -> {
            if (ended) {
                return;
            }
            try {
                event.run();
                if (!ended && up && pause == Timer.NONE) {
                    proceed();
                }
            } catch (Throwable e) {
                fail(e); // a function supplied by the caller threw, possibly while sending a request
            }
        });
    }

    /** Queues the reply to a request as an event. Fails the task on a terminal error, such as a closed client. */
    final <T> void onReply(CompletableFuture<T> request, Consumer<T> success, Consumer<Throwable> failure) {
        request.whenComplete((value, error) -> tell(() -> {
            if (error == null) {
                success.accept(value);
            } else if (Failures.isFinal(CallbackFuture.unwrapped(error))) {
                fail(CallbackFuture.unwrapped(error));
            } else {
                failure.accept(CallbackFuture.unwrapped(error));
            }
        }));
    }

    /** Backs off after a failure, unless the task is already backing off or waiting for a connection. */
    final void backOff() {
        if (up && pause == Timer.NONE) {
            pause(Requests.backoffNanos(++failures));
        }
    }

    final void pause(long nanos) {
        pause.cancel();
        pause = context.scheduleNanos(nanos, () -> tell(() -> pause = Timer.NONE));
    }

    /** Returns whether the client is connected to a server that this task can use. */
    final boolean isUp() {
        return up;
    }

    final boolean isEnded() {
        return ended;
    }

    /** Marks the task as finished, so that further events are ignored. */
    final void end() {
        ended = true;
        pause.cancel();
        if (states != null) {
            states.close();
        }
    }

    @Override
    public void sessionUp(long sessionId) {
        session = sessionId;
        up = true;
        failures = 0;
        pause.cancel();
        pause = Timer.NONE;
    }

    @Override
    public void sessionDown() {
        up = false;
    }

    @Override
    public void sessionLost(long sessionId) {
        if (session == sessionId) {
            session = 0;
            up = false;
        }
    }

    @Override
    public final void clientClosed() {
        fail(new ClientClosedException(Failures.context(verb, path, client), Applied.NO));
    }
}
