package dev.baton.cli;

import dev.baton.client.BatonClient;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The client of a command, which connects when it is first needed. */
final class Connection {
    /** How long to wait for a session before checking whether any server is listening. */
    private static final Duration FIRST_WAIT = Duration.ofMillis(100);

    private final ServerAccess access;
    private final Output output;
    private @Nullable BatonClient client;

    Connection(ServerAccess access, Output output) {
        this.access = access;
        this.output = output;
    }

    BatonClient client() throws InterruptedException {
        if (client == null) {
            open();
        } else if (client.sessionId() == 0) {
            checkListener(client);
        }
        output.expectResponse(access);
        return Objects.requireNonNull(client);
    }

    /** Replaces the client with a new one. */
    void open() throws InterruptedException {
        close();
        Duration wait = access.timeout(ServerAccess.CONNECT_TIMEOUT);
        client = BatonClient.connect(access.clientOptions(access.auth()));
        checkListener(client);
        output.expectResponse(access);
        if (!client.awaitConnected(wait)) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    "Cannot establish a session with " + access.servers() + " within " + wait.toMillis() / 1000.0
                            + " s. Run 'baton status' to see why, or specify other"
                            + " servers with --connect or BATON_CONNECT.");
        }
        // Nothing may be left to draw over the prompt of the shell.
        output.endProgress();
    }

    /**
     * Fails fast if no server is listening, unless the operator has set a timeout in order to wait for one to start.
     */
    private void checkListener(BatonClient connecting) throws InterruptedException {
        if (connecting.awaitConnected(FIRST_WAIT)) {
            return;
        }
        if (!access.hasTimeout()) {
            access.requireListener();
        } else {
            String refusal = access.findRefusal();
            if (refusal != null) {
                output.printNote(refusal + " Waiting for a server until the timeout.");
            }
        }
    }

    @Nullable
    BatonClient openClient() {
        return client;
    }

    void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
