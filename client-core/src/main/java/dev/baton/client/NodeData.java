package dev.baton.client;

import dev.baton.data.InternalApi;
import dev.baton.data.Stat;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a znode's data and stat.
 *
 * @param data the data, or null if the znode was created with null data; the array is not copied and must not be
 *     modified
 */
public record NodeData(byte @Nullable [] data, Stat stat) {
    @InternalApi
    public NodeData {}

    /** Returns the data decoded as UTF-8, or "" if the data is null. */
    public String text() {
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeData that && Arrays.equals(data, that.data) && stat.equals(that.stat);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(data) + stat.hashCode();
    }

    /** Returns a description that omits the data, which may be sensitive. */
    @Override
    public String toString() {
        return "NodeData[" + (data == null ? "null" : data.length + " bytes") + ", " + stat + "]";
    }
}
