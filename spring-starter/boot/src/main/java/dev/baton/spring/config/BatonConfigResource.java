package dev.baton.spring.config;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;

/** One source of a config import, together with the reader that loads it. */
final class BatonConfigResource extends ConfigDataResource {
    private final ConfigSource source;
    private final boolean profileSpecific;
    private final StartupReader reader;

    BatonConfigResource(ConfigSource source, boolean optional, boolean profileSpecific, StartupReader reader) {
        super(optional);
        this.source = source;
        this.profileSpecific = profileSpecific;
        this.reader = reader;
    }

    boolean isProfileSpecific() {
        return profileSpecific;
    }

    BatonPropertySource read() {
        return reader.read(source);
    }

    boolean wasFound() {
        return reader.wasFound(source);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BatonConfigResource that && source.equals(that.source);
    }

    @Override
    public int hashCode() {
        return Objects.hash(source);
    }

    @Override
    public String toString() {
        return source.propertySourceName();
    }
}
