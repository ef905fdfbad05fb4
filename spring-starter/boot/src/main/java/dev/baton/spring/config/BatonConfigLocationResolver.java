package dev.baton.spring.config;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.StringUtils;

/**
 * Resolves an import to its sources.
 *
 * <ul>
 *   <li>{@code baton:} resolves to the same sources as in Spring Cloud Zookeeper: {@code /config/application} and
 *       {@code /config/<application name>}, each also with every active profile. Later ones take precedence.
 *   <li>{@code baton:/path} is the subtree at this path: one property per znode, or the active version of a
 *       {@code ConfigStore}.
 *   <li>{@code baton:/path.yaml} and {@code baton:/path[.yaml]} are a znode that holds a document. The other extensions
 *       are {@code .yml} and {@code .properties}.
 *   <li>{@code baton:/first;/second} imports several paths.
 * </ul>
 */
final class BatonConfigLocationResolver implements ConfigDataLocationResolver<BatonConfigResource> {
    private static final String PREFIX = "baton:";

    /** Matches a path with an optional format hint, in Spring Boot's notation for files without an extension. */
    private static final Pattern PATH = Pattern.compile("(?<path>(/[^/\\[\\]]+)+)(\\[(?<format>\\.\\w+)])?");

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX);
    }

    /**
     * Returns an empty list. As with Spring Cloud Zookeeper, all sources are resolved only once the profiles are known.
     */
    @Override
    public List<BatonConfigResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<BatonConfigResource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        Binder binder = context.getBinder();
        String paths = location.getNonPrefixedValue(PREFIX);
        Map<ConfigSource, Boolean> isProfileSpecific = new LinkedHashMap<>();
        if (paths.isEmpty()) {
            BatonConfigProperties properties = StartupReader.properties(binder);
            String root = BatonConfigurationException.checkedPath("baton.config.root", properties.root());
            String name = StringUtils.hasText(properties.name())
                    ? properties.name()
                    : binder.bind("spring.application.name", String.class).orElse("application");
            for (String owner : List.of(properties.defaultContext(), name)) {
                String path = (root.equals("/") ? "" : root) + (owner.startsWith("/") ? "" : "/") + owner;
                isProfileSpecific.put(context(path), false);
                for (String profile : profiles.getAccepted()) {
                    isProfileSpecific.put(context(path + properties.profileSeparator() + profile), true);
                }
            }
        } else {
            for (String path : paths.split(";", -1)) {
                isProfileSpecific.put(named(location, path, profiles), false);
            }
        }
        return isProfileSpecific.entrySet().stream()
                .map(entry -> new BatonConfigResource(entry.getKey(), location, entry.getValue()))
                .toList();
    }

    private static ConfigSource context(String path) {
        return new ConfigSource(ConfigSource.Kind.CONTEXT, path, List.of());
    }

    private static ConfigSource named(ConfigDataLocation location, String text, Profiles profiles) {
        Matcher parts = PATH.matcher(text);
        if (!parts.matches()) {
            throw invalid(location, "the path must begin with a slash and must not end with one");
        }
        String path = parts.group("path");
        String format = parts.group("format");
        String name = format == null ? path : format;
        ConfigSource.Kind kind;
        if (name.endsWith(".yaml") || name.endsWith(".yml")) {
            kind = ConfigSource.Kind.YAML;
        } else if (name.endsWith(".properties")) {
            kind = ConfigSource.Kind.PROPERTIES;
        } else if (format == null) {
            kind = ConfigSource.Kind.SUBTREE;
        } else {
            throw invalid(location, "the format must be .yaml, .yml or .properties");
        }
        return new ConfigSource(kind, path, profiles.getAccepted());
    }

    private static BatonConfigurationException invalid(ConfigDataLocation location, String why) {
        return new BatonConfigurationException(
                "spring.config.import",
                location.toString(),
                why,
                "Use baton: for the Spring Cloud Zookeeper paths, baton:/shared/mysql for a subtree or a"
                        + " ConfigStore, or baton:/shared/mysql.yaml for a document.");
    }
}
