package dev.baton.client.transport;

import dev.baton.client.error.BatonException;
import dev.baton.client.event.ConnectionStateChange;
import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/**
 * JDK Flight Recorder events. They cost almost nothing unless a recording is running. No event class is loaded before
 * the recorder is in use, because the first one makes the JDK read its event metadata, which would delay the first
 * connection by about 100 ms.
 */
final class JfrEvents {
    private JfrEvents() {}

    /** A change of a client's connection state. */
    @Name("dev.baton.client.StateChange")
    @Label("Baton client state")
    @Category("Baton")
    @StackTrace(false)
    static final class StateChanged extends Event {
        @Label("From")
        String previous = "";

        @Label("To")
        String current = "";

        @Label("Reason")
        String reason = "";

        @Label("Detail")
        String detail = "";

        @Label("Session")
        long sessionId;
    }

    /** An operation that failed for any reason other than an error reply from the server. */
    @Name("dev.baton.client.OperationFailure")
    @Label("Baton operation failure")
    @Category("Baton")
    @StackTrace(false)
    static final class OperationFailed extends Event {
        @Label("Error")
        String error = "";

        @Label("Operation")
        String operation = "";

        @Label("Message")
        String message = "";
    }

    static void stateChanged(ConnectionStateChange change) {
        if (!FlightRecorder.isInitialized()) {
            return;
        }
        StateChanged event = new StateChanged();
        if (event.isEnabled()) {
            event.previous = change.previous().name();
            event.current = change.state().name();
            event.reason = change.reason().name();
            event.detail = change.detail();
            event.sessionId = change.newSessionId() == 0 ? change.oldSessionId() : change.newSessionId();
            event.commit();
        }
    }

    static void operationFailed(BatonException error) {
        if (!FlightRecorder.isInitialized()) {
            return;
        }
        OperationFailed event = new OperationFailed();
        if (event.isEnabled()) {
            event.error = error.errorId();
            event.operation = error.operation();
            event.message = error.getMessage();
            event.commit();
        }
    }
}
