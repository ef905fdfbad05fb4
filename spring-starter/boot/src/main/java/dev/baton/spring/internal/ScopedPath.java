package dev.baton.spring.internal;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Builds the paths that keep the jobs and elections of different applications separate. */
public final class ScopedPath {
    private static final String ROOT = "/scopes";
    private static final String NAME = "spring.application.name";

    private ScopedPath() {}

    /**
     * Returns {@code /scopes/<scope>/<kind>}.
     *
     * @param user the feature that needs the scope, for the error message
     * @throws BatonConfigurationException if the application has neither a scope nor a stable name
     */
    public static String of(Environment environment, String kind, String user) {
        Binder binder = Binder.get(environment);
        String scope = binder.bind("baton.scope", String.class).orElseGet(() -> applicationName(binder));
        if (scope.isBlank() || scope.contains("${")) {
            throw new BatonConfigurationException(
                    "baton.scope",
                    scope.isBlank() ? null : scope,
                    user + " needs a scope, but neither baton.scope nor spring.application.name provides one",
                    "Set spring.application.name or baton.scope, to the same value on all instances. Applications with"
                            + " the same scope share their jobs and elections.");
        }
        return PathNames.child(ROOT, PathNames.encode(scope)) + "/" + kind;
    }

    /**
     * Returns the application name, rejecting one that is random. An explicit scope may be random, which is one way to
     * isolate tests.
     */
    private static String applicationName(Binder binder) {
        String name = binder.bind(NAME, String.class).orElse("");
        if (!name.equals(binder.bind(NAME, String.class).orElse(""))) {
            throw new BatonConfigurationException(
                    NAME,
                    name,
                    "the name is different each time it is resolved, so every instance would have its own scope",
                    "Set baton.scope to the same value on all instances.");
        }
        return name;
    }
}
