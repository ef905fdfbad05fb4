package dev.baton.spring.autoconfigure;

import dev.baton.client.event.ConnectionState;
import java.io.Serial;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Thrown when {@code baton.startup=wait} is set and the client does not establish a session in time. */
public final class BatonStartupException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final transient List<ProbeResult> results;
    private final ConnectionState state;
    private final Duration waited;
    private final String connectString;
    private final String source;
    private final boolean encrypted;

    BatonStartupException(
            ConnectionState state,
            Duration waited,
            String connectString,
            String source,
            boolean encrypted,
            List<ProbeResult> results) {
        super("no session within " + waited.toMillis() + " ms, the client is " + state + "; "
                + results.stream().map(ProbeResult::toString).collect(Collectors.joining("; ")));
        this.state = state;
        this.waited = waited;
        this.connectString = connectString;
        this.source = source;
        this.encrypted = encrypted;
        this.results = List.copyOf(results);
    }

    /** Returns the probe result for each server address. */
    List<ProbeResult> results() {
        return results;
    }

    /** Returns the state of the client when startup stopped waiting. */
    public ConnectionState state() {
        return state;
    }

    /** Returns how long the application waited. */
    public Duration waited() {
        return waited;
    }

    /** Returns the connect string of the client. */
    public String connectString() {
        return connectString;
    }

    /** Returns whether the client uses TLS. */
    boolean encrypted() {
        return encrypted;
    }

    /** Returns where the connect string comes from. */
    String source() {
        return source;
    }
}
