package dev.baton.simulation.net;

import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a member backs off between failed attempts to reach another member (rule I18). An attempt has failed if
 * the other member refuses the connection, or closes it without a message and does not connect back.
 */
final class DialChecker {
    /** The maximum number of failed connection attempts per second. */
    private static final int ATTEMPTS_MAX = 20;

    /** One host's attempts to connect to another. */
    private static final class Attempts {
        long secondBegan;
        int count;
    }

    private final SimContext context;
    private final Map<Integer, Attempts> attempts = new HashMap<>();

    DialChecker(SimContext context) {
        this.context = context;
    }

    void add(Host from, Host to, int port) {
        if (port == Network.CLIENT_PORT || from.isHostile()) {
            return;
        }
        Attempts made = attempts.computeIfAbsent(Network.pair(from, to), key -> new Attempts());
        if (context.now() - made.secondBegan >= SimContext.SECOND) {
            made.secondBegan = context.now();
            made.count = 0;
        }
        made.count++;
        ViolationError.unless(
                made.count <= ATTEMPTS_MAX,
                "I18",
                "host %s tried to connect to host %s %s times within one second without getting a response",
                from.address(),
                to.address(),
                made.count);
    }

    /**
     * Records that two members have talked over a new connection. This answers the attempts of both: on the election
     * port, the member with the lower ID only asks the other one to connect back, and gets its answer that way.
     */
    void answered(Host dialer, Host listener) {
        forgetAttempts(dialer, listener);
        forgetAttempts(listener, dialer);
    }

    private void forgetAttempts(Host from, Host to) {
        Attempts made = attempts.get(Network.pair(from, to));
        if (made != null) {
            made.count = 0;
        }
    }
}
