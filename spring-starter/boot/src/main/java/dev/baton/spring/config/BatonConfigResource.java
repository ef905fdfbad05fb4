package dev.baton.spring.config;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;

/** One source of a config import. */
final class BatonConfigResource extends ConfigDataResource {
    private final ConfigSource source;
    private final boolean profileSpecific;
    private final ConfigDataLocation location;

    BatonConfigResource(ConfigSource source, ConfigDataLocation location, boolean profileSpecific) {
        super(location.isOptional());
        this.source = source;
        this.profileSpecific = profileSpecific;
        this.location = location;
    }

    boolean isProfileSpecific() {
        return profileSpecific;
    }

    BatonPropertySource newPropertySource() {
        return new BatonPropertySource(source, location);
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
