package dev.baton.spring.config;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Hands the import of a Spring Cloud refresh, such as {@code /actuator/refresh}, to the running application. Otherwise
 * the refresh would bypass the trial of new values, and connect without the properties that a test has added.
 *
 * <p>A refresh repeats the import in a new environment. That environment inherits only the command line and the default
 * properties, so the link to the application is a default property.
 */
final class ManualRefresh {
    private static final String DEFAULTS = "defaultProperties";
    private static final String LINK = ConfigFollower.class.getName();

    private ManualRefresh() {}

    /** Lets later refreshes find the follower. */
    static void link(ConfigFollower follower) {
        MutablePropertySources sources = follower.environment().getPropertySources();
        // DefaultPropertiesPropertySource would do the same, but it moved to another package in Spring Boot 4.
        Map<String, Object> defaults = new HashMap<>();
        if (sources.get(DEFAULTS) instanceof EnumerablePropertySource<?> existing) {
            for (String name : existing.getPropertyNames()) {
                defaults.put(name, existing.getProperty(name));
            }
        }
        defaults.put(LINK, follower);
        if (sources.contains(DEFAULTS)) {
            sources.replace(DEFAULTS, new MapPropertySource(DEFAULTS, defaults));
        } else {
            sources.addLast(new MapPropertySource(DEFAULTS, defaults));
        }
    }

    /** Returns the follower of the application that is being refreshed, or null if the environment is no refresh. */
    static @Nullable ConfigFollower followerOf(ConfigurableEnvironment environment) {
        PropertySource<?> defaults = environment.getPropertySources().get(DEFAULTS);
        return defaults != null
                        && defaults.getProperty(LINK) instanceof ConfigFollower follower
                        && !follower.environment().equals(environment)
                ? follower
                : null;
    }

    /** Brings the application's sources up to date, and puts them into the environment of the refresh. */
    static void reload(ConfigFollower follower, ConfigurableEnvironment refresh) {
        follower.reload();
        for (BatonPropertySource unread : BatonPropertySource.in(refresh)) {
            PropertySource<?> inUse =
                    follower.environment().getPropertySources().get(unread.getName());
            if (inUse == null) {
                refresh.getPropertySources().remove(unread.getName()); // a new import needs a restart
            } else if (refresh.getPropertySources().contains(unread.getName())) {
                refresh.getPropertySources().replace(unread.getName(), inUse);
            }
        }
    }
}
