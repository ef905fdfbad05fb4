package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.recipes.internal.statemachine.SessionEvents;
import java.util.function.Consumer;

/** Translates a client's connection states into events for the recipes' state machines. */
public final class Sessions {
    private Sessions() {}

    /** Returns the event for a change of the client's state. */
    public static Consumer<SessionEvents> eventOf(ConnectionStateChange change) {
        return switch (change.state()) {
            case CONNECTED -> events -> events.sessionUp(change.newSessionId());
            case CONNECTING, SUSPENDED, READ_ONLY -> SessionEvents::sessionDown;
            case LOST -> events -> events.sessionLost(change.oldSessionId());
            case AUTH_FAILED, CLOSED -> SessionEvents::clientClosed;
        };
    }

    /** Returns the event for a client's current state. Register the listener for later changes before calling this. */
    public static Consumer<SessionEvents> firstEventOf(BatonClient client) {
        ConnectionState state = client.state();
        long session = client.sessionId();
        if (state.isFinal()) {
            return SessionEvents::clientClosed;
        }
        return state == ConnectionState.CONNECTED && session != 0
                ? events -> events.sessionUp(session)
                : SessionEvents::sessionDown;
    }
}
