package dev.baton.server.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A znode that differs between two trees. At least one side is not null.
 *
 * @param before the znode in the first tree, or null if it is absent there
 * @param after the znode in the second tree, or null if it is absent there
 */
public record Difference(
        String path, @Nullable ZnodeState before, @Nullable ZnodeState after) {
    /** How the znode of the second tree relates to that of the first. */
    public enum Kind {
        CREATED,
        CHANGED,
        DELETED;

        /** Returns the name used in the output of commands. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Kind kind() {
        return before == null ? Kind.CREATED : after == null ? Kind.DELETED : Kind.CHANGED;
    }

    /** Returns the differences in the data and ACLs of znodes, sorted by path. */
    public static List<Difference> between(SortedMap<String, ZnodeState> first, SortedMap<String, ZnodeState> second) {
        TreeSet<String> paths = new TreeSet<>(first.keySet());
        paths.addAll(second.keySet());
        List<Difference> found = new ArrayList<>();
        for (String path : paths) {
            ZnodeState before = first.get(path);
            ZnodeState after = second.get(path);
            if (before == null || after == null || !before.hasContentOf(after)) {
                found.add(new Difference(path, before, after));
            }
        }
        return found;
    }
}
