package dev.baton.recipes.discovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options of a {@link ServiceView}. Immutable: each {@code with} method returns a changed copy.
 *
 * <p>If many instances vanish within a short time, the registry has probably failed and not they. The view then still
 * shows them for a while, as suspects.
 */
public final class ServiceViewOptions {
    /** Keeps suspects for 5 min if more than half of the instances vanish within 30 s. Uses no snapshot file. */
    public static final ServiceViewOptions DEFAULT = new ServiceViewOptions(new Values());

    private final Values values;

    /** The values; they change only before the options exist. */
    private static final class Values {
        private double massExpiryFraction = 0.5;
        private Duration massExpiryWindow = Duration.ofSeconds(30);
        private Duration suspectTime = Duration.ofMinutes(5);
        private @Nullable Path snapshotFile;
    }

    private ServiceViewOptions(Values values) {
        if (!(values.massExpiryFraction >= 0 && values.massExpiryFraction <= 1)) {
            throw new IllegalArgumentException(
                    "massExpiryFraction is " + values.massExpiryFraction + "; it must be 0 to 1");
        }
        if (values.suspectTime.isNegative()) {
            throw new IllegalArgumentException("suspectTime is " + values.suspectTime + "; it must not be negative");
        }
        this.values = values;
    }

    private ServiceViewOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.massExpiryFraction = values.massExpiryFraction;
        copy.massExpiryWindow = values.massExpiryWindow;
        copy.suspectTime = values.suspectTime;
        copy.snapshotFile = values.snapshotFile;
        change.accept(copy);
        return new ServiceViewOptions(copy);
    }

    /**
     * Sets when vanished instances become suspects. Fewer than three instances never do, and neither does one that was
     * closed or drained.
     *
     * @param fraction more than this fraction of the instances must vanish, 0 to 1
     * @param window the time within which they must vanish
     * @param suspectTime how long the view still shows them
     */
    public ServiceViewOptions withMassExpiry(double fraction, Duration window, Duration suspectTime) {
        return with(v -> {
            v.massExpiryFraction = fraction;
            v.massExpiryWindow = Objects.requireNonNull(window, "window");
            v.suspectTime = suspectTime;
        });
    }

    /** Removes each instance from the view as soon as it vanishes, however many do. */
    public ServiceViewOptions withoutMassExpiryProtection() {
        return with(v -> v.suspectTime = Duration.ZERO);
    }

    /**
     * Writes the instances to a file after each change. The view reads it at the start, for the case that it cannot
     * reach the ensemble.
     */
    public ServiceViewOptions withSnapshotFile(Path file) {
        return with(v -> v.snapshotFile = file);
    }

    MassExpiryGuard newGuard() {
        double never = 2;
        return new MassExpiryGuard(
                values.suspectTime.isZero() ? never : values.massExpiryFraction,
                values.massExpiryWindow.toNanos(),
                values.suspectTime.toNanos());
    }

    @Nullable
    Path snapshotFile() {
        return values.snapshotFile;
    }
}
