package dev.baton.client.session;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An input that the driver gives to the {@link SessionMachine}. */
public sealed interface SessionInput {
    /** Returns the type of the input. */
    Kind kind();

    /** The types of input. */
    enum Kind {
        START,
        TLS_STARTED,
        TRANSPORT_UP,
        TRANSPORT_DOWN,
        HOSTS,
        PROBED,
        SASL_TOKEN,
        WRITABLE,
        FRAME,
        PARTIAL_FRAME,
        OVERSIZED_FRAME,
        GARBAGE,
        SUBMIT,
        RENEW_LEASE,
        CLOCK_GAINED,
        DEADLINE,
        CLOSE
    }

    /** The first input, which lets the client start connecting. */
    record Start() implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.START;
        }
    }

    /** A server has accepted a TCP connection of this attempt, and the driver has begun a TLS handshake with it. */
    record TlsStarted(long attempt) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.TLS_STARTED;
        }
    }

    /**
     * The driver has carried out {@link SessionOutput.Connect} and connected to this host.
     *
     * @param otherAddresses whether the host's name also stands for other servers
     */
    record TransportUp(long attempt, HostPort host, boolean otherAddresses) implements SessionInput {
        public TransportUp(long attempt, HostPort host) {
            this(attempt, host, false);
        }

        @Override
        public Kind kind() {
            return Kind.TRANSPORT_UP;
        }
    }

    /** The driver failed to connect, or the connection was lost. */
    record TransportDown(long attempt, String reason) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.TRANSPORT_DOWN;
        }
    }

    /** The updated, non-empty server list, in the order in which the client tries the servers. */
    record Hosts(List<HostPort> hosts) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.HOSTS;
        }
    }

    /** The reply of a host to {@link SessionOutput.Probe}. */
    record Probed(HostPort host, boolean writable) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.PROBED;
        }
    }

    /**
     * The result of {@link SessionOutput.SaslStep}.
     *
     * @param token the token for the server, or null if there is nothing more to send
     * @param complete whether the client's side of the exchange is complete
     * @param error why no token could be computed, or null on success
     * @param temporary whether the error is transient, so that another connection may succeed
     */
    record SaslToken(
            long attempt,
            byte @Nullable [] token,
            boolean complete,
            @Nullable String error,
            boolean temporary) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.SASL_TOKEN;
        }
    }

    /** Reports whether the transport can accept more bytes without buffering them. */
    record Writable(boolean writable) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.WRITABLE;
        }
    }

    /** A received frame, without its length prefix. The bytes are valid only during the step. */
    record Frame(long attempt, byte[] bytes, int offset, int length) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.FRAME;
        }
    }

    /** Part of a frame has arrived, so the server is not silent, however long a slow link takes for the rest. */
    record PartialFrame(long attempt) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.PARTIAL_FRAME;
        }
    }

    /** A received frame that is larger than the limit. The driver skipped it, except for the reply header. */
    record OversizedFrame(long attempt, byte[] header, long sizeBytes) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.OVERSIZED_FRAME;
        }
    }

    /** Received bytes that cannot be a valid frame. */
    record Garbage(long attempt, String what) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.GARBAGE;
        }
    }

    /** User requests, in order. Requests in the same input may be batched into one frame. */
    record Submit(List<Operation> operations) implements SessionInput {
        public Submit(Operation operation) {
            this(List.of(operation));
        }

        @Override
        public Kind kind() {
            return Kind.SUBMIT;
        }
    }

    /**
     * Asks the state machine to keep renewing the lease for the next third of the session timeout, because a recipe is
     * holding or waiting for something.
     */
    record RenewLease() implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.RENEW_LEASE;
        }
    }

    /**
     * The wall clock has gained this much on the state machine's clock since the previous step. Either the machine has
     * slept, or the wall clock was stepped forward.
     */
    record ClockGained(long nanos) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.CLOCK_GAINED;
        }
    }

    /** {@link SessionMachine#nextDeadlineNanos()} has been reached. An early or redundant input is harmless. */
    record Deadline() implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.DEADLINE;
        }
    }

    /**
     * The application is closing the client.
     *
     * @param endsSession false to leave the session to expire
     */
    record Close(boolean endsSession) implements SessionInput {
        @Override
        public Kind kind() {
            return Kind.CLOSE;
        }
    }
}
