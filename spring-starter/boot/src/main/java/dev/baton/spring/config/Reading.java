package dev.baton.spring.config;

import dev.baton.client.error.NoAuthException;
import dev.baton.recipes.config.ConfigRefusedException;
import dev.baton.recipes.config.ConfigVersion;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/**
 * The outcome of reading one source. Only {@link Found} has properties; the other outcomes must not be treated as an
 * empty source.
 */
sealed interface Reading {
    /**
     * The source was read successfully.
     *
     * @param neverFilled whether none of the znodes has ever had data
     * @param warnings the flaws of a document that do not keep it from being used
     */
    record Found(Map<String, String> values, boolean neverFilled, List<String> warnings) implements Reading {
        Found(Map<String, String> values) {
            this(values, false, List.of());
        }
    }

    /** Nothing is stored at the path, for example because the ensemble was wiped. */
    record Missing() implements Reading {}

    /** The source cannot be used until someone corrects the permissions, the credentials or the data. */
    record Rejected(String problem, String action) implements Reading {}

    /** No server has responded. */
    record Unavailable(String problem) implements Reading {}

    /**
     * Returns {@code Missing} if the source previously had values but none of its current znodes has ever had data;
     * otherwise returns this result. Znodes without data normally become empty properties, but in that case they are
     * more likely placeholders in a rebuilt ensemble.
     */
    default Reading after(Map<String, String> previous) {
        boolean hadValues = previous.values().stream().anyMatch(value -> !value.isEmpty());
        return hadValues && this instanceof Found found && found.neverFilled() ? new Missing() : this;
    }

    static Reading of(ConfigVersion version) {
        return version.equals(ConfigVersion.NONE) ? new Missing() : new Found(version.values());
    }

    static Reading of(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof NoAuthException denied) {
            return notPermitted(String.valueOf(denied.path()));
        }
        if (cause instanceof ConfigRefusedException) {
            return new Rejected(
                    "it looks like a ConfigStore, but cannot be read: " + cause.getMessage(),
                    "Repair the znode, or rename the znode 'versions' if it contains plain properties.");
        }
        return new Unavailable(cause.toString());
    }

    static Rejected notPermitted(String paths) {
        return denied("the client has no permission to read " + paths);
    }

    static Rejected denied(String problem) {
        return new Rejected(
                problem,
                "Correct baton.auth or baton.sasl, or the ACL of the znodes. The import runs before any bean exists, so"
                        + " a BatonClientCustomizer or a BatonConnectionDetails bean does not apply to it.");
    }
}
