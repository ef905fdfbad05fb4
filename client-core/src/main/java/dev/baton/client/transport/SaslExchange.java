package dev.baton.client.transport;

import java.util.Objects;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * The client side of SASL, using one JDK mechanism per connection. A mechanism may have to contact a third party, so
 * these methods can block. The driver calls them off the event loop, one step at a time.
 */
public final class SaslExchange {
    private final Mechanism mechanism;
    private @Nullable SaslClient client;

    /** Creates the mechanism for a connection. */
    @FunctionalInterface
    public interface Mechanism {
        /** Creates the mechanism for a server, given its name in the connect string. */
        SaslClient start(String host) throws SaslException;
    }

    /**
     * The result of one step.
     *
     * @param token the token to send, or null for none
     * @param complete whether the client's side of the exchange is complete
     */
    record Step(byte @Nullable [] token, boolean complete) {}

    public SaslExchange(Mechanism mechanism) {
        this.mechanism = mechanism;
    }

    Step first(String host) throws SaslException {
        dispose();
        SaslClient started =
                Objects.requireNonNull(mechanism.start(host), "the SASL mechanism is not available in this JDK");
        client = started;
        byte[] token = started.hasInitialResponse() ? started.evaluateChallenge(new byte[0]) : new byte[0];
        return new Step(token, started.isComplete());
    }

    Step next(byte[] challenge) throws SaslException {
        SaslClient running = Objects.requireNonNull(client, "no SASL exchange is in progress");
        try {
            byte[] token = running.evaluateChallenge(challenge);
            return new Step(token, running.isComplete());
        } catch (SaslException e) {
            if (challenge.length == 0) {
                throw new SaslException("the server sent no challenge; check that SASL is configured on the server", e);
            }
            throw e;
        }
    }

    private void dispose() throws SaslException {
        SaslClient old = client;
        client = null;
        if (old != null) {
            old.dispose();
        }
    }
}
