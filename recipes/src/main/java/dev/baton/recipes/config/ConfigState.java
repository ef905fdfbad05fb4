package dev.baton.recipes.config;

import org.jspecify.annotations.Nullable;

/**
 * The contents of the {@code current} znode.
 *
 * @param current the active version
 * @param last the highest version number so far
 * @param staged the version that is being rolled out, or null
 */
record ConfigState(
        ConfigVersion current, long last, @Nullable StagedVersion staged) {
    static final ConfigState NONE = new ConfigState(ConfigVersion.NONE, 0, null);

    /** Returns the version that an instance should see, or the active version if the instance is null. */
    ConfigVersion versionFor(String path, @Nullable ConfigInstance instance) {
        return isStagedFor(path, instance) && staged != null ? staged.version() : current;
    }

    boolean isStagedFor(String path, @Nullable ConfigInstance instance) {
        return staged != null && instance != null && staged.audience().includes(path, instance);
    }

    /** Returns a copy whose next version number is greater than the given one. */
    ConfigState after(long number) {
        return number <= last ? this : new ConfigState(current, number, staged);
    }

    boolean stages(long number) {
        return staged != null && staged.version().number() == number;
    }
}
