package dev.baton.spring.config;

import dev.baton.client.cache.CachedNode;
import dev.baton.client.cache.TreeCache;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads properties in the format of Spring Cloud Zookeeper. The path below the root is the key, with a dot for each
 * slash. The data is the value, in UTF-8. A znode without data is an empty property, unless it has children.
 */
final class ZnodeProperties {
    private ZnodeProperties() {}

    /** Reads a source from a complete cache of its path. */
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
        // Treat a znode that was created but never filled as missing. Scripts that prepare the paths of a new ensemble
        // leave such znodes behind.
        if (source.isDocument()) {
            return data.length == 0 && root.stat().version() == 0
                    ? new Reading.Missing()
                    : DocumentProperties.read(source, new String(data, StandardCharsets.UTF_8));
        }
        if (nodes.size() == 1 && data.length > 0 && source.kind() == ConfigSource.Kind.SUBTREE) {
            return new Reading.Rejected(
                    "the znode has data instead of children",
                    "If it contains a document, specify the format: baton:" + source.path() + "[.yaml] or baton:"
                            + source.path() + "[.properties].");
        }
        return nodes.size() == 1 && root.stat().cversion() == 0
                ? new Reading.Missing()
                : new Reading.Found(read(source.path(), nodes));
    }

    /** Returns whether these are the children of a {@code ConfigStore}, which creates them one after the other. */
    static boolean isStore(List<String> children) {
        boolean published = children.contains("versions") && children.contains("current");
        return published || (!children.isEmpty() && Set.of("versions", "acks").containsAll(children));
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
