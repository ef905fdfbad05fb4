package dev.baton.client.session;

import dev.baton.client.error.BatonException;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.wire.op.OpResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An action for the driver, which must carry them out in order. Frames to send are not outputs; they are in
 * {@link SessionOutbox#frames()}. The driver sends them before it handles the outputs, on the connection that existed
 * when the step started.
 */
public sealed interface SessionOutput {
    /** Returns the type of the output. */
    Kind kind();

    /** The types of output. */
    enum Kind {
        CONNECT,
        DISCONNECT,
        PROBE,
        SASL_STEP,
        COMPLETE,
        FAIL,
        DELIVER,
        STATE_CHANGED,
        TRACE
    }

    /**
     * Asks the driver to connect to whichever of these hosts responds first, preferring earlier ones. The driver
     * reports the result as a {@code TransportUp} or {@code TransportDown} input for the same attempt. No other
     * connection is open at this point.
     *
     * @param tlsPatienceNanos how long a TLS handshake may take before the driver starts another one beside it
     */
    record Connect(long attempt, List<HostPort> hosts, long tlsPatienceNanos) implements SessionOutput {
        @Override
        public Kind kind() {
            return Kind.CONNECT;
        }
    }

    /**
     * Asks the driver to flush and close the connection, or to abort the attempt. The driver reports nothing more about
     * it.
     */
    record Disconnect(long attempt) implements SessionOutput {
        @Override
        public Kind kind() {
            return Kind.DISCONNECT;
        }
    }

    /**
     * Asks the driver to check, on a separate connection, whether a host accepts writes. Any reply is reported as a
     * {@code Probed} input.
     */
    record Probe(HostPort host) implements SessionOutput {
        @Override
        public Kind kind() {
            return Kind.PROBE;
        }
    }

    /**
     * Asks the driver to compute the next SASL token and to report it as a {@code SaslToken} input for the same
     * attempt.
     *
     * @param challenge the server's token, or null to start the exchange
     */
    record SaslStep(long attempt, HostPort host, byte @Nullable [] challenge) implements SessionOutput {
        @Override
        public Kind kind() {
            return Kind.SASL_STEP;
        }
    }

    /** An operation succeeded; delivered as a callback. The response is null if {@code exists} found no znode. */
    record Complete(Operation operation, @Nullable OpResponse response, long zxid) implements SessionOutput {
        @Override
        public Kind kind() {
            return Kind.COMPLETE;
        }
    }

    /** An operation failed; delivered as a callback. */
    record Fail(Operation operation, BatonException error) implements SessionOutput {
        @Override
        public Kind kind() {
            return Kind.FAIL;
        }
    }

    /** A watch event to deliver to the given watchers. */
    record Deliver(List<Watcher> watchers, WatchedEvent event) implements SessionOutput {
        @Override
        public Kind kind() {
            return Kind.DELIVER;
        }
    }

    /**
     * The connection state has changed. The driver publishes it immediately and runs the listeners on the callback
     * thread.
     */
    record StateChanged(ConnectionStateChange change) implements SessionOutput {
        @Override
        public Kind kind() {
            return Kind.STATE_CHANGED;
        }
    }

    /** A message for the log. */
    record Trace(boolean warning, String text) implements SessionOutput {
        static Trace warn(String text) {
            return new Trace(true, text);
        }

        static Trace debug(String text) {
            return new Trace(false, text);
        }

        @Override
        public Kind kind() {
            return Kind.TRACE;
        }
    }
}
