package dev.baton.spring.config;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.MapPropertySource;

/** An immutable snapshot of one source's properties. A refresh replaces it in the environment. */
final class BatonPropertySource extends MapPropertySource implements OriginLookup<String> {
    private final ConfigSource from;
    private final Map<String, String> values;
    private final boolean complete;

    /**
     * Creates the property source.
     *
     * @param complete whether the values came from a server, directly or through a local copy
     */
    BatonPropertySource(ConfigSource from, Map<String, String> values, boolean complete) {
        super(from.propertySourceName(), Collections.unmodifiableMap(new TreeMap<>(values)));
        this.from = from;
        this.values = Collections.unmodifiableMap(new TreeMap<>(values));
        this.complete = complete;
    }

    ConfigSource from() {
        return from;
    }

    Map<String, String> values() {
        return values;
    }

    boolean isComplete() {
        return complete;
    }

    @Override
    public @Nullable Origin getOrigin(String key) {
        return values.containsKey(key) ? new ZnodeOrigin(from) : null;
    }

    /** Describes the origin of a property in error messages. */
    private record ZnodeOrigin(ConfigSource from) implements Origin {
        @Override
        public String toString() {
            return from.propertySourceName();
        }
    }
}
