package dev.baton.client.session;

import dev.baton.wire.op.Sasl;
import org.jspecify.annotations.Nullable;

/**
 * Holds back all operations on a new connection until the SASL exchange is complete. This class only sequences the
 * steps. The driver computes the tokens, because a mechanism may have to contact a third party such as a KDC.
 *
 * @protocol client-wire.md#12-client-side-behaviors-with-wire-effect
 */
final class SaslHandshake {
    private final boolean enabled;
    private final OperationQueue operations;
    private boolean inProgress;
    private boolean clientComplete;

    SaslHandshake(boolean enabled, OperationQueue operations) {
        this.enabled = enabled;
        this.operations = operations;
    }

    /** Starts SASL authentication on a new connection, if SASL is enabled. Returns whether it was started. */
    boolean begin(long attempt, HostPort host, SessionOutbox out) {
        inProgress = enabled;
        clientComplete = false;
        if (inProgress) {
            operations.pauseUserOperations();
            out.add(new SessionOutput.SaslStep(attempt, host, null));
        }
        return inProgress;
    }

    void disconnected() {
        inProgress = false;
    }

    boolean isInProgress() {
        return inProgress;
    }

    /** Sends the token that the driver has computed, if there is one. Returns whether authentication is complete. */
    boolean onToken(SessionInput.SaslToken token) {
        clientComplete = token.complete();
        if (token.token() != null) {
            operations.submitFirst(new Sasl.Request(token.token()));
            return false;
        }
        return clientComplete && complete();
    }

    /** Handles the server's reply to a token. Returns whether authentication is complete. */
    boolean onAnswer(long attempt, HostPort host, byte @Nullable [] challenge, SessionOutbox out) {
        if (!inProgress) {
            return false;
        }
        if (clientComplete) {
            return complete();
        }
        out.add(new SessionOutput.SaslStep(attempt, host, challenge == null ? new byte[0] : challenge));
        return false;
    }

    private boolean complete() {
        inProgress = false;
        operations.resumeUserOperations();
        return true;
    }
}
