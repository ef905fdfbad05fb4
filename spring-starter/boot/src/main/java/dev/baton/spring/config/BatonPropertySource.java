package dev.baton.spring.config;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.CompositePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * A property source for one imported config source. Libraries such as Jasypt replace each property source with a
 * wrapper, so a refresh updates the properties in place to keep the wrapper in effect. Thread-safe.
 */
final class BatonPropertySource extends MapPropertySource implements OriginLookup<String> {
    private final Contents contents;

    /**
     * What the import found at startup.
     *
     * @param connectString the servers that the values came from, directly or through a local copy; null if there are no
     *     such values
     * @param shouldCopy whether the values replace the last known copy once the application has started with them
     */
    record Imported(Map<String, String> values, @Nullable String connectString, boolean shouldCopy) {
        static final Imported NOTHING = new Imported(Map.of(), null, false);
    }

    /** Creates a source that has not been read yet. */
    BatonPropertySource(ConfigSource from, ConfigDataLocation location) {
        this(new Contents(from, location));
    }

    private BatonPropertySource(Contents contents) {
        super(contents.from.propertySourceName(), contents);
        this.contents = contents;
    }

    /** Returns the imported sources in order of precedence, including those inside wrappers. */
    static List<BatonPropertySource> in(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .flatMap(BatonPropertySource::unwrap)
                .toList();
    }

    private static Stream<BatonPropertySource> unwrap(PropertySource<?> source) {
        if (source instanceof CompositePropertySource composite) {
            return composite.getPropertySources().stream().flatMap(BatonPropertySource::unwrap);
        }
        // If the source is a wrapper, getSource() returns either the wrapped property source or the wrapped source's
        // underlying object.
        Object underlying = source.getSource();
        if (underlying instanceof PropertySource<?> delegate) {
            return unwrap(delegate);
        }
        return underlying instanceof Contents found ? Stream.of(new BatonPropertySource(found)) : Stream.empty();
    }

    ConfigSource from() {
        return contents.from;
    }

    /** Returns the import that names this source. */
    ConfigDataLocation location() {
        return contents.location;
    }

    /** Returns an immutable snapshot of the properties. */
    Map<String, String> values() {
        return contents.visible();
    }

    /** Returns what the import found, or null if it has left the source to the application's client. */
    @Nullable
    Imported imported() {
        return contents.imported;
    }

    /** Returns the properties as they were at the time of the import. */
    Map<String, String> importedValues() {
        return Objects.requireNonNullElse(imported(), Imported.NOTHING).values();
    }

    void initialize(Imported imported) {
        contents.imported = imported;
        update(imported.values());
    }

    /** Replaces all properties atomically. */
    void update(Map<String, String> values) {
        contents.values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /**
     * Shows other properties to the current thread only. Unlike a second property source, this lets a trial read them
     * through any wrapper.
     *
     * @param values the properties, or null to end the preview
     */
    void preview(@Nullable Map<String, String> values) {
        if (values == null) {
            contents.preview.remove();
        } else {
            contents.preview.set(values);
        }
    }

    @Override
    public @Nullable Origin getOrigin(String key) {
        return contents.containsKey(key) ? new ZnodeOrigin(from()) : null;
    }

    /** Describes the origin of a property in error messages. */
    private record ZnodeOrigin(ConfigSource from) implements Origin {
        @Override
        public String toString() {
            return from.propertySourceName();
        }
    }

    /** A read-only view of the latest properties. */
    private static final class Contents extends AbstractMap<String, Object> {
        private final ConfigSource from;
        private final ConfigDataLocation location;

        @SuppressWarnings("ThreadLocalUsage") // each source has its own preview, which is removed after the trial
        private final ThreadLocal<Map<String, String>> preview = new ThreadLocal<>();

        private volatile Map<String, String> values = Map.of();
        private volatile @Nullable Imported imported;

        Contents(ConfigSource from, ConfigDataLocation location) {
            this.from = from;
            this.location = location;
        }

        Map<String, String> visible() {
            return Objects.requireNonNullElse(preview.get(), values);
        }

        @Override
        public @Nullable Object get(Object key) {
            return visible().get(key);
        }

        @Override
        public boolean containsKey(Object key) {
            return visible().containsKey(key);
        }

        @Override
        public Set<Map.Entry<String, Object>> entrySet() {
            return Collections.<String, Object>unmodifiableMap(visible()).entrySet();
        }
    }
}
