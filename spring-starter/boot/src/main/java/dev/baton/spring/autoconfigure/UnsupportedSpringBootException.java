package dev.baton.spring.autoconfigure;

import java.io.Serial;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown when the starter does not support the Spring Boot version. The message says which artifact to use. */
final class UnsupportedSpringBootException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String action;

    UnsupportedSpringBootException(String springBoot, List<String> present, @Nullable String needed) {
        super("the class path has Spring Boot " + springBoot
                + (present.isEmpty() ? "" : " with " + String.join(" and ", present)));
        if (needed == null) {
            action = "Use Spring Boot 4.x with dev.baton:baton-spring-boot-starter, or Spring Boot 3.4.4 to 3.5 with"
                    + " dev.baton:baton-spring-boot3-starter.";
        } else if (present.contains(needed)) {
            action = "Keep only dev.baton:" + needed + ", and remove the other starter.";
        } else {
            action = "Use dev.baton:" + needed + " instead of dev.baton:" + String.join(" and ", present) + ".";
        }
    }

    /** Returns how to fix the problem, in complete sentences. */
    public String action() {
        return action;
    }
}
