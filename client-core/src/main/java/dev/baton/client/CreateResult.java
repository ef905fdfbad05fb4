package dev.baton.client;

import dev.baton.data.InternalApi;
import dev.baton.data.Stat;

/**
 * The result of creating a znode.
 *
 * @param path the actual path of the znode, including any sequence number and protection prefix
 * @param stat the stat of the znode; {@link Stat#czxid()} distinguishes it from all other znodes that have ever had
 *     this path
 */
public record CreateResult(String path, Stat stat) {
    @InternalApi
    public CreateResult {}
}
