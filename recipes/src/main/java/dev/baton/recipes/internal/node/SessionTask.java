package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.statemachine.SessionEvents;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Work on one znode that continues across connections and sessions. The task handles one event at a time. After each
 * event it calls {@link #proceed}, unless the client is not connected or the task pauses. A new connection ends a
 * pause.
 */
abstract class SessionTask implements SessionEvents {
    final BatonClient client;
    final String verb;
    final String path;
    final SerialExecutor serial;

    // only tasks of serial use these and the fields of subclasses
    private @Nullable ListenerRegistration states;
    private @Nullable ScheduledFuture<?> pause;
    private int pauses;
    private boolean up;
    private boolean ended;

    /** The present session; 0 if there is none. */
    long session;

    /** The failures in a row; each makes the next pause longer. */
    int failures;

    SessionTask(BatonClient client, String verb, String path, SerialExecutor serial) {
        this.client = ClientHooks.onEventLoop(client);
        this.verb = verb;
        this.path = path;
        this.serial = serial;
    }

    /** Sends the requests that are due. */
    abstract void proceed();

    /** Reports an error that ends the task. The method must call {@link #end}. */
    abstract void fail(Throwable error);

    final void begin() {
        tell(() -> {
            states = ClientHooks.addListener(
                    client, change -> tell(() -> RecipeUtils.eventOf(change).accept(this)));
            RecipeUtils.firstEventOf(client).accept(this);
        });
    }

    /** Handles an event after all earlier ones, unless the task has ended. */
    final void tell(Runnable event) {
        serial.execute(() -> {
            if (ended) {
                return;
            }
            try {
                event.run();
                if (!ended && up && pause == null) {
                    proceed();
                }
            } catch (Throwable e) {
                fail(e); // a function of the caller threw, also for a request
            }
        });
    }

    /** Handles the reply to a request as an event. If no later request of the client can succeed, the task fails. */
    final <T> void onReply(CompletableFuture<T> request, Consumer<T> success, Consumer<Throwable> failure) {
        request.whenComplete((value, error) -> tell(() -> {
            if (error == null) {
                success.accept(value);
            } else if (RecipeUtils.isFinal(CallbackFuture.unwrapped(error))) {
                fail(CallbackFuture.unwrapped(error));
            } else {
                failure.accept(CallbackFuture.unwrapped(error));
            }
        }));
    }

    /** Pauses after a failure, unless the task waits for a connection or pauses already. */
    final void backOff() {
        if (up && pause == null) {
            pause(RecipeTimer.pauseNanos(++failures));
        }
    }

    final void pause(long nanos) {
        int number = ++pauses;
        pause = RecipeTimer.afterNanos(nanos, () -> tell(() -> pause = number == pauses ? null : pause));
    }

    /** Returns whether the client is connected to a server that accepts writes. */
    final boolean isUp() {
        return up;
    }

    final boolean isEnded() {
        return ended;
    }

    /** Stops the events. */
    final void end() {
        ended = true;
        RecipeUtils.cancel(pause);
        if (states != null) {
            states.close();
        }
    }

    @Override
    public void sessionUp(long sessionId) {
        session = sessionId;
        up = true;
        failures = 0;
        RecipeUtils.cancel(pause);
        pause = null;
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
        fail(new ClientClosedException(RecipeUtils.context(verb, path, client), Applied.NO));
    }
}
