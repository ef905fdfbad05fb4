package dev.baton.testing;

import dev.baton.testing.BatonTest.Scope;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * The values of one {@link BatonTest} annotation. The properties {@code baton.test.backend} and
 * {@code baton.test.server} override two of them.
 *
 * @param annotated name of the class with the annotation, for messages
 */
record TestSettings(
        Scope scope, int members, Backend backend, ServerKind server, Duration sessionTimeout, String annotated) {
    static final String BACKEND = "baton.test.backend";
    static final String SERVER = "baton.test.server";

    private static final int SESSION_MILLIS_MIN = 100;
    private static final int SESSION_MILLIS_MAX = 3_600_000;

    /**
     * Reads and validates the settings.
     *
     * @param properties looks up a property in the launcher, the system properties or junit-platform.properties
     */
    static TestSettings of(BatonTest test, Class<?> annotated, Function<String, Optional<String>> properties) {
        TestSettings settings = new TestSettings(
                test.scope(),
                test.members(),
                override(test.backend(), Backend.class, BACKEND, properties),
                override(test.server(), ServerKind.class, SERVER, properties),
                Duration.ofMillis(test.sessionTimeoutMillis()),
                annotated.getName());
        settings.check("sessionTimeoutMillis", test.sessionTimeoutMillis(), SESSION_MILLIS_MIN, SESSION_MILLIS_MAX);
        settings.check("members", test.members(), 1, EmbeddedEnsemble.MEMBERS_MAX);
        if (settings.backend == Backend.EMBEDDED && settings.server != ServerKind.BATON) {
            throw settings.wrong("server = " + settings.server + " runs only in containers. Use backend = CONTAINERS,"
                    + " or the system property " + BACKEND + "=CONTAINERS.");
        }
        return settings;
    }

    private static <E extends Enum<E>> E override(
            E annotated, Class<E> type, String name, Function<String, Optional<String>> properties) {
        String value = properties.apply(name).orElse(annotated.name()).trim();
        return Arrays.stream(type.getEnumConstants())
                .filter(constant -> constant.name().equals(value.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElseThrow(() -> new ExtensionConfigurationException("invalid property " + name + " = '" + value
                        + "': expected one of " + Arrays.toString(type.getEnumConstants())));
    }

    private void check(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw wrong(name + " is " + value + "; it must be between " + min + " and " + max + ".");
        }
    }

    private ExtensionConfigurationException wrong(String problem) {
        return new ExtensionConfigurationException("@BatonTest on " + annotated + ": " + problem);
    }

    /** Returns a key that is equal for classes that can share servers. */
    String sharingKey() {
        return members + " " + backend + " " + server;
    }
}
