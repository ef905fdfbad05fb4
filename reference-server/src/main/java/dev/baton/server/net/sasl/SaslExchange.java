package dev.baton.server.net.sasl;

import dev.baton.server.auth.SaslStep;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.ietf.jgss.GSSException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accepting side of one SASL exchange. It answers each token of the client or member with a step. The exchange ends when a
 * step contains a user or a failure, and every later token fails. A step can block, because a mechanism can read files.
 * One thread at a time may call it.
 */
public final class SaslExchange {
    private static final Logger LOG = LoggerFactory.getLogger(SaslExchange.class);
    private static final byte[] NO_TOKEN = new byte[0];

    private final SaslMechanism mechanism;
    private @Nullable SaslServer running;
    private @Nullable String claimedUser;
    private String failure = "";
    private boolean over;

    public SaslExchange(SaslMechanism mechanism) {
        this.mechanism = mechanism;
    }

    /** Evaluates the client's next token, and returns the result. */
    public SaslStep step(byte @Nullable [] token) {
        if (over) {
            return SaslStep.FAILED;
        }
        try {
            SaslServer exchange = running;
            if (exchange == null) {
                exchange = mechanism.start(user -> claimedUser = user);
                running = exchange;
            }
            byte[] answer = exchange.evaluateResponse(token == null ? NO_TOKEN : token);
            if (!exchange.isComplete()) {
                return SaslStep.challenge(answer);
            }
            String user = exchange.getAuthorizationID();
            end();
            return SaslStep.proved(answer, user);
        } catch (SaslException | RuntimeException e) {
            failure = reasonOf(e);
            LOG.debug("SASL failed user={} cause={}", claimedUser, e.toString());
            end();
            return SaslStep.failed(claimedUser);
        }
    }

    /** Returns why the exchange has failed, or an empty string. */
    public String failure() {
        return failure;
    }

    /** Returns the message of an error. For Kerberos, it is the underlying GSSAPI message that names the problem. */
    static String reasonOf(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof GSSException) {
                return String.valueOf(cause.getMessage());
            }
        }
        return error.getMessage() == null ? error.toString() : error.getMessage();
    }

    private void end() {
        over = true;
        SaslServer used = running;
        running = null;
        if (used != null) {
            try {
                used.dispose();
            } catch (SaslException e) {
                LOG.debug("cannot dispose of the SASL mechanism cause={}", e.toString());
            }
        }
    }
}
