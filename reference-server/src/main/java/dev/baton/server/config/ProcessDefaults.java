package dev.baton.server.config;

import java.nio.file.Path;
import java.security.Security;
import org.jspecify.annotations.Nullable;

/** Sets JVM and Netty properties suitable for a server process, without overriding any that the operator has set. */
public final class ProcessDefaults {
    private static final String FLIGHT_EVENTS = "io.netty.jfr.enabled";
    private static final String NO_CACHE = "0";

    /** The TTL for failed DNS lookups, in seconds, that every JDK sets in its {@code java.security} file. */
    private static final String JDK_FAILURE_TTL = "10";

    private ProcessDefaults() {}

    /** Sets the properties. Call this before any Netty class is loaded or any host name is resolved. */
    public static void apply() {
        // Netty's flight recorder events would add 20% to the startup time of an empty server.
        if (System.getProperty(FLIGHT_EVENTS) == null) {
            System.setProperty(FLIGHT_EVENTS, "false");
        }
        // By default, the JVM caches addresses for 30 seconds, which would delay a member that returns with a new one.
        lookUpEachTime("networkaddress.cache.ttl", "sun.net.inetaddr.ttl", null);
        lookUpEachTime("networkaddress.cache.negative.ttl", "sun.net.inetaddr.negative.ttl", JDK_FAILURE_TTL);
    }

    private static void lookUpEachTime(String security, String system, @Nullable String initial) {
        String now = Security.getProperty(security);
        boolean untouched = now == null || now.isEmpty() || now.equals(initial);
        if (untouched && System.getProperty(system) == null) {
            Security.setProperty(security, NO_CACHE);
        }
    }

    /** Returns the file in which this user's test and development servers record their highest epoch. */
    public static Path testEpochFile() {
        String user = System.getProperty("user.name", "").replaceAll("\\W", "_");
        return Path.of(System.getProperty("java.io.tmpdir"), "baton-test-epoch-" + user);
    }
}
