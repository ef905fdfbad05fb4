package dev.baton.spring.config;

import dev.baton.client.cache.CachedNode;
import dev.baton.client.cache.TreeCache;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Reads properties in the format of Spring Cloud Zookeeper. The path below the root is the key, with a dot for each
 * slash. The data is the value, in UTF-8. A znode without data is an empty property, unless it has children.
 */
final class ZnodeProperties {
    private ZnodeProperties() {}

    /** Reads a source from a fully loaded cache of its subtree. */
    static Reading read(ConfigSource source, TreeCache cache) {
        List<String> unreadable = cache.unreadable();
        if (!unreadable.isEmpty()) {
            return Reading.notPermitted(String.join(", ", unreadable));
        }
        NavigableMap<String, CachedNode> nodes = cache.snapshot();
        CachedNode root = nodes.get(source.path());
        if (root == null) {
            return new Reading.Missing();
        }
        byte[] data = Objects.requireNonNullElse(root.data(), new byte[0]);
        if (source.isDocument()) {
            return DocumentProperties.read(source, data);
        }
        if (nodes.size() == 1 && data.length > 0 && source.kind() == ConfigSource.Kind.SUBTREE) {
            return new Reading.Rejected(
                    "the znode has data instead of children",
                    "If it contains a document, specify the format: baton:" + source.path() + "[.yaml] or baton:"
                            + source.path() + "[.properties].");
        }
        Map<String, String> values = read(source.path(), nodes);
        boolean neverFilled = nodes.values().stream()
                .map(CachedNode::stat)
                .allMatch(
                        stat -> stat.dataLength() == 0 && stat.version() == 0 && stat.cversion() == stat.numChildren());
        // Treat an empty root that has never had children as missing. It may just be a placeholder, created by a script
        // that prepares a new ensemble.
        boolean missing = values.isEmpty() ? root.stat().cversion() == 0 : isStoreWithoutVersions(values);
        return missing ? new Reading.Missing() : new Reading.Found(values, neverFilled, List.of());
    }

    /** Returns the znode under which a {@code ConfigStore} at this path keeps its versions. */
    static String versionsOf(String path) {
        return path + "/versions";
    }

    /** Returns whether these children of {@link #versionsOf} were published by a {@code ConfigStore}. */
    static boolean isStore(List<String> versions) {
        return versions.stream().anyMatch(name -> name.matches("\\d{10}"));
    }

    /**
     * Returns whether the values belong to a {@code ConfigStore} that has no versions yet. Znode names alone are not
     * enough to tell, because {@code acks} is also a Kafka property.
     */
    private static boolean isStoreWithoutVersions(Map<String, String> values) {
        return values.entrySet().stream()
                .allMatch(entry -> entry.getKey().matches("current|versions|acks(\\..+)?")
                        && (entry.getValue().isEmpty() || entry.getValue().startsWith("{")));
    }

    /**
     * Returns the properties by key.
     *
     * @param nodes the root and all its descendants by path
     */
    private static Map<String, String> read(String root, NavigableMap<String, CachedNode> nodes) {
        Map<String, String> properties = new TreeMap<>();
        String prefix = root + "/";
        nodes.tailMap(prefix, false).forEach((path, node) -> {
            if (!path.startsWith(prefix)) {
                return;
            }
            byte[] data = node.data();
            boolean empty = data == null || data.length == 0;
            if (!empty || !hasChildren(path, nodes)) {
                String key = path.substring(prefix.length()).replace('/', '.');
                properties.put(key, empty ? "" : new String(data, StandardCharsets.UTF_8));
            }
        });
        return properties;
    }

    private static boolean hasChildren(String path, NavigableMap<String, CachedNode> nodes) {
        String next = nodes.higherKey(path + "/");
        return next != null && next.startsWith(path + "/");
    }
}
