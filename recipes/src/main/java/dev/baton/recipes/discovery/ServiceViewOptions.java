package dev.baton.recipes.discovery;

import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options for a {@link ServiceView}. Immutable: each {@code with} method returns a modified copy.
 *
 * <p>If many instances vanish within a short time, a registry failure is more likely than a failure of the instances
 * themselves. The view then retains them for a while as <em>suspects</em>.
 */
public final class ServiceViewOptions {
    /**
     * The default options: if more than half of the instances vanish within 30 seconds, the view retains them for 5
     * minutes. No last-known file is used.
     */
    public static final ServiceViewOptions DEFAULT = new ServiceViewOptions(new Values());

    private final Values values;

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
    private static final class Values {
        private double massExpiryFraction = 0.5;
        private Duration massExpiryWindow = Duration.ofSeconds(30);
        private Duration suspectTime = Duration.ofMinutes(5);
        private @Nullable Path lastKnownFile;
    }

    private ServiceViewOptions(Values values) {
        Arguments.fraction("massExpiryFraction", values.massExpiryFraction);
        Arguments.notNegative("suspectTime", values.suspectTime);
        this.values = values;
    }

    private ServiceViewOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.massExpiryFraction = values.massExpiryFraction;
        copy.massExpiryWindow = values.massExpiryWindow;
        copy.suspectTime = values.suspectTime;
        copy.lastKnownFile = values.lastKnownFile;
        change.accept(copy);
        return new ServiceViewOptions(copy);
    }

    /**
     * Sets when vanished instances become suspects. This never happens for a service with fewer than three instances,
     * or to an instance that was closed or drained.
     *
     * @param fraction the fraction of instances, from 0 to 1, that must be exceeded
     * @param window the time within which they must vanish
     * @param suspectTime how long the view retains them
     */
    public ServiceViewOptions withMassExpiry(double fraction, Duration window, Duration suspectTime) {
        return with(v -> {
            v.massExpiryFraction = fraction;
            v.massExpiryWindow = Arguments.notNegative("window", window);
            v.suspectTime = suspectTime;
        });
    }

    /** Removes each instance from the view as soon as it vanishes, no matter how many vanish together. */
    public ServiceViewOptions withoutMassExpiryProtection() {
        return with(v -> v.suspectTime = Duration.ZERO);
    }

    /**
     * Saves the instances to a file after each change. The view loads the file at startup, as a fallback in case the
     * ensemble is unreachable.
     */
    public ServiceViewOptions withLastKnownFile(Path file) {
        Objects.requireNonNull(file, "file");
        return with(v -> v.lastKnownFile = file);
    }

    MassExpiryGuard newGuard() {
        double never = 2;
        return new MassExpiryGuard(
                values.suspectTime.isZero() ? never : values.massExpiryFraction,
                RecipeContext.nanos(values.massExpiryWindow),
                RecipeContext.nanos(values.suspectTime));
    }

    @Nullable
    Path lastKnownFile() {
        return values.lastKnownFile;
    }
}
