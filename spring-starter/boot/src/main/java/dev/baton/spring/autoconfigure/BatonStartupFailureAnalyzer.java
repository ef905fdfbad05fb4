package dev.baton.spring.autoconfigure;

import dev.baton.client.event.ConnectionState;
import java.util.EnumSet;
import java.util.Set;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports the probe result for each server address and suggests a fix. */
final class BatonStartupFailureAnalyzer extends AbstractFailureAnalyzer<BatonStartupException> {
    private static final Set<ProbeResult.Kind> ABSENT =
            Set.of(ProbeResult.Kind.NOTHING_LISTENS, ProbeResult.Kind.UNKNOWN_HOST);

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, BatonStartupException cause) {
        StringBuilder description = new StringBuilder("The Baton client did not get a session within ")
                .append(cause.waited().toMillis())
                .append(" ms (baton.startup=wait):\n");
        cause.results()
                .forEach(result -> description
                        .append("\n    ")
                        .append(result.server())
                        .append("  ")
                        .append(result.detail()));
        StringBuilder action = new StringBuilder();
        if (cause.state() == ConnectionState.AUTH_FAILED) {
            description.append("\n\nThe servers rejected the credentials.");
            line(action, "Correct baton.auth.");
        } else {
            advise(cause, action);
        }
        line(action, "To start the application without a session, set baton.startup=background.");
        return new FailureAnalysis(description.toString(), action.toString(), cause);
    }

    private static void advise(BatonStartupException cause, StringBuilder action) {
        Set<ProbeResult.Kind> kinds = EnumSet.noneOf(ProbeResult.Kind.class);
        cause.results().forEach(result -> kinds.add(result.kind()));
        String now = " (set by " + cause.source() + ", now " + cause.connectString() + ").";
        if (ABSENT.containsAll(kinds)) {
            line(action, "Start a server at this address, or correct the address" + now);
            line(
                    action,
                    "For development, set baton.embedded.enabled=true to start a server inside the application"
                            + " (requires dev.baton:baton-testing).");
        }
        if (kinds.contains(ProbeResult.Kind.OTHER_PROTOCOL)) {
            line(action, "Use the client port of the servers, by default 2181" + now);
            line(action, "Ports 2888 and 3888 are for traffic between servers, and 8080 is for the admin HTTP API.");
        }
        if (kinds.contains(ProbeResult.Kind.NOT_SERVING)) {
            line(action, "Check the server logs to see why there is no quorum.");
        }
        if (kinds.contains(ProbeResult.Kind.SILENT)) {
            line(action, "Check whether the server is hung or a firewall is blocking the connection" + now);
        }
        if (kinds.contains(ProbeResult.Kind.ENCRYPTED)) {
            line(
                    action,
                    cause.encrypted()
                            ? "Check the log above to see why the TLS handshake failed, and correct baton.ssl.bundle"
                                    + " or baton.ssl.verify-hostname."
                            : "Set baton.ssl.bundle, or use the servers' plaintext port" + now);
        }
        if (kinds.contains(ProbeResult.Kind.SERVES)) {
            line(
                    action,
                    cause.encrypted()
                            ? "This port does not use TLS, but baton.ssl enables it. Remove baton.ssl, or use the"
                                    + " servers' TLS port" + now
                            : "Increase baton.startup-timeout, or check the server logs to see why they refuse to open"
                                    + " a session.");
        }
    }

    private static void line(StringBuilder text, String line) {
        if (text.length() > 0) {
            text.append('\n');
        }
        text.append(line);
    }
}
