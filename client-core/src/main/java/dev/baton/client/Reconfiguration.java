package dev.baton.client;

import dev.baton.client.internal.Arguments;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A membership change for {@link BatonClient#reconfig(Reconfiguration)}: either the members to add and remove, or the
 * complete new list. Instances are immutable.
 */
public final class Reconfiguration {
    private static final long ANY_VERSION = -1;

    private final List<String> joining;
    private final List<String> leaving;
    private final @Nullable List<String> members;
    private final long fromVersion;

    private Reconfiguration(
            List<String> joining, List<String> leaving, @Nullable List<String> members, long fromVersion) {
        this.joining = List.copyOf(joining);
        this.leaving = List.copyOf(leaving);
        this.members = members == null ? null : List.copyOf(members);
        this.fromVersion = fromVersion;
        joining.forEach(server -> Arguments.notBlank("joining server", server));
        leaving.forEach(
                number -> Arguments.matching("leaving server", number, "-?[0-9]+", "a number, the N in server.N"));
        if (members != null) {
            Arguments.notBlank("member", members);
        }
        if (members == null && joining.isEmpty() && leaving.isEmpty()) {
            throw new IllegalArgumentException("the reconfiguration is empty; specify at least one member");
        }
    }

    /**
     * Returns a change that adds or updates members.
     *
     * @param servers {@code server.N=address} lines, as in the configuration file
     */
    public static Reconfiguration ofJoining(String... servers) {
        return new Reconfiguration(List.of(servers), List.of(), null, ANY_VERSION);
    }

    /**
     * Returns a change that removes members.
     *
     * @param serverNumbers the ids of the members, that is, the {@code N} in {@code server.N}
     */
    public static Reconfiguration ofLeaving(String... serverNumbers) {
        return new Reconfiguration(List.of(), List.of(serverNumbers), null, ANY_VERSION);
    }

    /**
     * Returns a change that replaces the entire member list.
     *
     * @param members {@code server.N=address} lines, as in the configuration file
     */
    public static Reconfiguration ofMembers(List<String> members) {
        Objects.requireNonNull(members, "members");
        return new Reconfiguration(List.of(), List.of(), members, ANY_VERSION);
    }

    /**
     * Returns a copy of this change that also removes the given members, for example to replace one member with
     * another.
     */
    public Reconfiguration withLeaving(String... serverNumbers) {
        if (members != null) {
            throw new IllegalArgumentException("withLeaving cannot be combined with a full list of members");
        }
        return new Reconfiguration(joining, List.of(serverNumbers), null, fromVersion);
    }

    /** Applies the change only if the current configuration has the given version. */
    public Reconfiguration withFromVersion(long newFromVersion) {
        return new Reconfiguration(joining, leaving, members, newFromVersion);
    }

    List<String> joining() {
        return joining;
    }

    List<String> leaving() {
        return leaving;
    }

    @Nullable
    List<String> members() {
        return members;
    }

    long fromVersion() {
        return fromVersion;
    }

    @Override
    public String toString() {
        return "Reconfiguration[joining=" + joining + ", leaving=" + leaving + ", members=" + members + ", fromVersion="
                + fromVersion + "]";
    }
}
