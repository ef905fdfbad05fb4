package dev.baton.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;

/** Gives each imported source its place in the environment. {@link ImportPostProcessor} reads the properties. */
final class BatonConfigLoader implements ConfigDataLoader<BatonConfigResource> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, BatonConfigResource resource) {
        // These options give each source the same precedence as with Spring Cloud Zookeeper. In particular, a
        // profile-specific source overrides the local files of that profile.
        ConfigData.Options options =
                ConfigData.Options.of(ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
        return new ConfigData(
                List.of(resource.newPropertySource()),
                ConfigData.PropertySourceOptions.always(
                        resource.isProfileSpecific() ? options.with(ConfigData.Option.PROFILE_SPECIFIC) : options));
    }
}
