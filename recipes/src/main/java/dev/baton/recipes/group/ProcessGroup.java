package dev.baton.recipes.group;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.Arguments;
import java.util.Objects;

/** A group of processes at a path. It is thread-safe and does not need to be closed. */
public final class ProcessGroup {
    private final BatonClient client;
    private final String path;

    private ProcessGroup(BatonClient client, String path) {
        this.client = client;
        this.path = path;
    }

    /** Returns the group at a path. Sends no request. */
    public static ProcessGroup on(BatonClient client, String path) {
        Objects.requireNonNull(client, "client");
        return new ProcessGroup(client, Arguments.path(path));
    }

    /** Returns the path of the group. */
    public String path() {
        return path;
    }

    /**
     * Joins the group until the returned membership is closed. Returns immediately and joins in the background.
     *
     * @param id the member's id, which must be unique in the group and a valid path segment
     * @param data the data to share with other members, for example an address
     */
    public GroupMembership join(String id, byte[] data) {
        return new GroupMembership(client, path, Arguments.name("member id", id), data);
    }

    /** Returns a view that tracks the group's members until it is closed. The process does not need to be a member. */
    @CheckReturnValue
    public GroupView view() {
        return view(GroupViewOptions.DEFAULT);
    }

    /** Like {@link #view()}, but with the given options. */
    @CheckReturnValue
    public GroupView view(GroupViewOptions options) {
        return new GroupView(client, path, options);
    }

    @Override
    public String toString() {
        return "ProcessGroup[" + path + "]";
    }
}
