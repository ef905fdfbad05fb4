package dev.baton.spring.actuator;

import dev.baton.client.BatonClient;
import dev.baton.client.ConnectionDiagnostics;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.spring.recipes.RecipeSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The connection state of a client, including the server, the time of the last change and its reason. Shared by the
 * health indicators for all Spring Boot versions.
 *
 * @param isUp whether the client has a session, even if it is reconnecting, and none of this application's service
 *     registrations is being rejected
 * @param details the details by name, in display order
 */
public record ConnectionReport(boolean isUp, Map<String, Object> details) {
    /** Reports the state of a client and of the service registrations, without contacting a server. */
    public static ConnectionReport of(BatonClient client, Stream<RecipeSource> recipes) {
        ConnectionReport connection = of(client);
        Map<String, Object> details = new LinkedHashMap<>(connection.details());
        Map<String, String> refused = new TreeMap<>();
        recipes.flatMap(RecipeSource::recipes)
                .filter(ServiceRegistration.class::isInstance)
                .map(ServiceRegistration.class::cast)
                .forEach(registration -> registration
                        .refusal()
                        .ifPresent(reason -> refused.put(registration.path(), reason.toString())));
        if (!refused.isEmpty()) {
            details.put("refusedRegistrations", refused);
        }
        return new ConnectionReport(connection.isUp() && refused.isEmpty(), details);
    }

    /** Reports the state of a client, without contacting a server. */
    static ConnectionReport of(BatonClient client) {
        ConnectionDiagnostics now = client.diagnostics();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("state", now.state().name());
        details.put("since", now.since().toString());
        details.put("reason", now.reason().name());
        if (!now.detail().isEmpty()) {
            details.put("detail", now.detail());
        }
        if (!now.state().isConnected()) {
            details.put("lastEvent", now.lastEvent());
        }
        details.put("sessionId", hex(now.sessionId()));
        details.put("lastZxid", hex(now.lastZxid()));
        details.put("sessionTimeout", now.negotiatedTimeout().toString());
        // An election disconnects all instances at once, and a registry that follows health would remove them all.
        return new ConnectionReport(now.state().isConnected() || now.state() == ConnectionState.SUSPENDED, details);
    }

    private static String hex(long value) {
        return "0x" + Long.toHexString(value);
    }
}
