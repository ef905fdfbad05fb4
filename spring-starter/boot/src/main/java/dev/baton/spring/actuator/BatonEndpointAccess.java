package dev.baton.spring.actuator;

import dev.baton.client.internal.SafeLogger;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.Operation;
import org.springframework.boot.actuate.endpoint.OperationFilter;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.core.env.Environment;

/**
 * Keeps the endpoint read-only unless an {@code access} property is {@code unrestricted}. Spring Boot also takes the older
 * {@code enabled=true} for that, although applications set it just to see an endpoint.
 */
record BatonEndpointAccess(Environment environment) {
    private static final SafeLogger LOG = SafeLogger.of(BatonEndpoint.class);
    private static final String ACCESS = "management.endpoint.baton.access";

    /** Returns a filter that applies in addition to Spring Boot's, so it can open nothing. */
    <O extends Operation> OperationFilter<O> filter() {
        return (operation, id, _) ->
                !id.equals(EndpointId.of("baton")) || operation.getType() == OperationType.READ || isUnrestricted();
    }

    private boolean isUnrestricted() {
        Access general = environment.getProperty("management.endpoints.access.default", Access.class, Access.READ_ONLY);
        return environment.getProperty(ACCESS, Access.class, general) == Access.UNRESTRICTED;
    }

    void warnOfOlderProperties() {
        if (environment.containsProperty(ACCESS) || isUnrestricted()) {
            return;
        }
        if (environment.getProperty("management.endpoint.baton.enabled", boolean.class, false)) {
            LOG.warn(
                    "management.endpoint.baton.enabled=true leaves the endpoint read-only. Replace it with {}, because"
                            + " Spring Boot refuses both together: read-only, or unrestricted once the endpoint is protected",
                    ACCESS);
        } else if (environment.getProperty("management.endpoints.enabled-by-default", boolean.class, false)) {
            LOG.warn(
                    "management.endpoints.enabled-by-default=true leaves Baton's endpoint read-only. Set {} to"
                            + " read-only, or to unrestricted once the endpoint is protected",
                    ACCESS);
        }
    }
}
