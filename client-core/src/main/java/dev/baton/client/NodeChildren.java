package dev.baton.client;

import dev.baton.data.InternalApi;
import dev.baton.data.Stat;
import java.util.List;

/**
 * A snapshot of a znode's children.
 *
 * @param names the last segment of each child's path, in no particular order. The caller may sort the list
 * @param stat the stat of the parent
 */
public record NodeChildren(List<String> names, Stat stat) {
    @InternalApi
    public NodeChildren {}
}
