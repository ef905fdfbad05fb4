package dev.baton.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;

/** Loads the properties of a {@code baton:} config import at application startup. */
final class BatonConfigLoader implements ConfigDataLoader<BatonConfigResource> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, BatonConfigResource resource) {
        BatonPropertySource source = resource.read();
        if (source.values().isEmpty() && !resource.wasFound() && StartupReader.isSpringCloudRefresh()) {
            // Omit a source that could not be read during a refresh, so that Spring Cloud keeps the values in use
            // instead of replacing them with nothing. If the subtree was really deleted, ConfigFollower handles that.
            return ConfigData.EMPTY;
        }
        // These options give each source the same precedence as with Spring Cloud Zookeeper. In particular, a
        // profile-specific source overrides the local files of that profile.
        ConfigData.Options options =
                ConfigData.Options.of(ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
        return new ConfigData(
                List.of(source),
                ConfigData.PropertySourceOptions.always(
                        resource.isProfileSpecific() ? options.with(ConfigData.Option.PROFILE_SPECIFIC) : options));
    }
}
