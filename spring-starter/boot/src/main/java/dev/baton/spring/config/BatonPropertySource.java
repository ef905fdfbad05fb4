package dev.baton.spring.config;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
    private final ConfigSource from;
    private final Contents contents;

    /**
     * Creates the property source.
     *
     * @param complete whether the values came from a server, directly or through a local copy
     */
    BatonPropertySource(ConfigSource from, Map<String, String> values, boolean complete) {
        this(new Contents(from));
        update(values);
        contents.imported = contents.values;
        contents.complete = complete;
    }

    private BatonPropertySource(Contents contents) {
        super(contents.from.propertySourceName(), contents);
        this.from = contents.from;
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
        return from;
    }

    /** Returns an immutable snapshot of the properties. */
    Map<String, String> values() {
        return contents.values;
    }

    /** Returns the properties as they were at the time of the import. */
    Map<String, String> importedValues() {
        return contents.imported;
    }

    /** Replaces all properties atomically. */
    void update(Map<String, String> values) {
        contents.values = Collections.unmodifiableMap(new TreeMap<>(values));
        contents.complete = true;
    }

    boolean isComplete() {
        return contents.complete;
    }

    @Override
    public @Nullable Origin getOrigin(String key) {
        return contents.containsKey(key) ? new ZnodeOrigin(from) : null;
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
        private volatile Map<String, String> values = Map.of();
        private volatile Map<String, String> imported = Map.of();
        private volatile boolean complete;

        Contents(ConfigSource from) {
            this.from = from;
        }

        @Override
        public @Nullable Object get(Object key) {
            return values.get(key);
        }

        @Override
        public boolean containsKey(Object key) {
            return values.containsKey(key);
        }

        @Override
        public Set<Map.Entry<String, Object>> entrySet() {
            return Collections.<String, Object>unmodifiableMap(values).entrySet();
        }
    }
}
