package dev.baton.server.ensemble;

import dev.baton.data.InternalApi;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One version of an ensemble's configuration: its members and how they form a quorum. Instances are immutable, and
 * equal if they have the same {@link #text()}.
 *
 * @param members all members, by server ID
 * @param groups the voters by group, or empty for a simple majority quorum
 * @param weights the weight of each voter in its group; a voter without an entry has weight 1
 * @param version the zxid of the change that introduced this configuration, or 0 if it came from a file
 * @protocol quorum-wire.md#9-config-text
 */
@InternalApi
public record EnsembleConfig(
        SortedMap<Long, EnsembleMember> members,
        SortedMap<Long, SortedSet<Long>> groups,
        SortedMap<Long, Long> weights,
        long version) {
    private static final String SERVER = "server.";
    private static final String GROUP = "group.";
    private static final String WEIGHT = "weight.";
    private static final String VERSION = "version";
    private static final int HEX = 16;
    private static final long WEIGHT_MAX = 999_999_999;

    /** @throws IllegalArgumentException if these values do not describe a valid ensemble */
    public EnsembleConfig {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        checkServerIds(members.keySet());
        checkPorts(members.values());
        checkGroups(members, groups, weights);
        weights = new TreeMap<>(weights);
        for (EnsembleMember member : members.values()) {
            if (member.voter()) {
                // Drop entries with the default weight of 1, so that they don't affect equality.
                weights.remove(member.serverId(), 1L);
            }
        }
        weights = Collections.unmodifiableSortedMap(weights);
    }

    /**
     * Returns a configuration with these members, version 0 and a simple majority quorum.
     *
     * @throws IllegalArgumentException if the members cannot form an ensemble
     */
    public static EnsembleConfig of(Collection<EnsembleMember> entries) {
        SortedMap<Long, EnsembleMember> members = new TreeMap<>();
        entries.forEach(entry -> members.put(entry.serverId(), entry));
        return new EnsembleConfig(members, new TreeMap<>(), new TreeMap<>(), 0);
    }

    /**
     * Parses a configuration from {@code key=value} lines in any order. Empty lines and lines that start with {@code #}
     * are ignored.
     *
     * @throws IllegalArgumentException if the text is not a valid configuration
     */
    public static EnsembleConfig parse(String text) {
        Builder builder = new Builder();
        for (String raw : text.split("[\\r\\n]+")) {
            String line = raw.trim();
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            int equals = line.indexOf('=');
            builder.add(
                    equals < 0 ? line : line.substring(0, equals).trim(),
                    equals < 0 ? "" : line.substring(equals + 1).trim());
        }
        return builder.build();
    }

    /**
     * Builds a configuration one entry at a time, for files that also contain other options. It remains usable after an
     * invalid entry.
     */
    public static final class Builder {
        private final SortedMap<Long, EnsembleMember> members = new TreeMap<>();
        private final SortedMap<Long, SortedSet<Long>> groups = new TreeMap<>();
        private final SortedMap<Long, Long> weights = new TreeMap<>();
        private long version;

        /** Creates an empty builder. */
        public Builder() {}

        /** Returns whether the key is that of a server, group or weight entry. */
        public static boolean isMemberKey(String key) {
            return key.startsWith(SERVER) || key.startsWith(GROUP) || key.startsWith(WEIGHT);
        }

        /**
         * Adds a server, group or weight entry, or sets the version.
         *
         * @throws IllegalArgumentException if the key or value is invalid, or the server already has an entry
         */
        public void add(String key, String value) {
            if (key.equals(VERSION)) {
                version = parseVersion(value);
                return;
            }
            if (!isMemberKey(key)) {
                throw new IllegalArgumentException("Option " + key
                        + ": not allowed in a membership configuration. Expected only server, group and"
                        + " weight entries, and version.");
            }
            long number = number(key, key.substring(key.indexOf('.') + 1), "an integer after the dot");
            if (key.startsWith(GROUP)) {
                groups.put(number, ids(key, value));
            } else if (key.startsWith(WEIGHT)) {
                weights.put(number, number(key, value, "a non-negative integer"));
            } else if (members.put(number, EnsembleMember.parse(number, value)) != null) {
                throw new IllegalArgumentException(
                        "Option " + key + ": member " + number + " has more than one entry. Remove one.");
            }
        }

        /** Returns whether there is no server, group or weight entry. */
        public boolean isEmpty() {
            return members.isEmpty() && groups.isEmpty() && weights.isEmpty();
        }

        /**
         * Returns the configuration.
         *
         * @throws IllegalArgumentException if the entries do not describe a valid ensemble
         */
        public EnsembleConfig build() {
            return new EnsembleConfig(members, groups, weights, version);
        }
    }

    private static SortedSet<Long> ids(String key, String value) {
        SortedSet<Long> ids = new TreeSet<>();
        for (String part : value.split(":", 0)) {
            ids.add(number(key, part, "server IDs, separated by colons"));
        }
        return ids;
    }

    private static long number(String key, String text, String allowed) {
        if (!text.trim().matches(EnsembleMember.ID_FORM)) {
            throw new IllegalArgumentException(
                    "Option " + key + ": value '" + text + "' is invalid. Expected " + allowed + ".");
        }
        return Long.parseLong(text.trim());
    }

    private static long parseVersion(String value) {
        try {
            return Long.parseUnsignedLong(value, HEX);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "Option version: value '" + value + "' is invalid. Expected a hexadecimal number.", e);
        }
    }

    /**
     * Returns whether the version is the zxid of a transaction. A list from the members' files has version 0 until a
     * leader proposes it with its epoch, and then the start of that epoch, whose counter (the lower half) is 0.
     */
    public boolean isFromTransaction() {
        return (int) version != 0;
    }

    /** Returns a copy with a different version. */
    public EnsembleConfig withVersion(long other) {
        return new EnsembleConfig(members, groups, weights, other);
    }

    /**
     * Returns a copy with hierarchical quorums: a quorum is a majority of the groups, each represented by a majority of
     * its weight.
     *
     * @throws IllegalArgumentException if the groups do not match the members
     */
    public EnsembleConfig withGroups(SortedMap<Long, SortedSet<Long>> newGroups, SortedMap<Long, Long> newWeights) {
        return new EnsembleConfig(members, newGroups, newWeights, version);
    }

    /** Returns whether both configurations are equal, apart from their versions. */
    public boolean hasSameEntries(EnsembleConfig other) {
        return members.equals(other.members) && groups.equals(other.groups) && weights.equals(other.weights);
    }

    /**
     * Returns the member with the given server ID.
     *
     * @throws IllegalArgumentException if there is no such member
     */
    public EnsembleMember member(long serverId) {
        EnsembleMember member = members.get(serverId);
        if (member == null) {
            throw new IllegalArgumentException(
                    "There is no entry server." + serverId + ". Configured IDs: " + members.keySet() + ".");
        }
        return member;
    }

    /** Returns whether a member has more than one address. */
    public boolean hasSeveralAddresses() {
        return members().values().stream().anyMatch(member -> member.addresses().size() > 1);
    }

    /** Returns whether a server is a voting member. */
    public boolean isVoter(long serverId) {
        EnsembleMember member = members.get(serverId);
        return member != null && member.voter();
    }

    /** Returns whether a server is a non-voting member. */
    public boolean isObserver(long serverId) {
        EnsembleMember member = members.get(serverId);
        return member != null && !member.voter();
    }

    /** Returns the server IDs of the voters, in ascending order. */
    public SortedSet<Long> voters() {
        return with(true);
    }

    /** Returns the server IDs of the observers, in ascending order. */
    public SortedSet<Long> observers() {
        return with(false);
    }

    private SortedSet<Long> with(boolean voter) {
        SortedSet<Long> ids = new TreeSet<>();
        members.values().stream()
                .filter(member -> member.voter() == voter)
                .forEach(member -> ids.add(member.serverId()));
        return Collections.unmodifiableSortedSet(ids);
    }

    /**
     * Returns the entries as lines of a configuration file, without the version. If there are groups, every voter's
     * weight is listed.
     */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        members.values().forEach(member -> lines.add(member.toString()));
        groups.forEach((group, ids) -> lines.add(GROUP + group + "="
                + String.join(":", ids.stream().map(String::valueOf).toList())));
        if (!groups.isEmpty()) {
            SortedMap<Long, Long> all = new TreeMap<>(weights);
            voters().forEach(id -> all.putIfAbsent(id, 1L));
            all.forEach((id, weight) -> lines.add(WEIGHT + id + "=" + weight));
        }
        return lines;
    }

    /** Returns the configuration in the text form that members exchange, without a trailing newline. */
    public String text() {
        return String.join("\n", lines()) + "\nversion=" + Long.toHexString(version);
    }

    /**
     * Validates the server IDs of an ensemble. No two may have the same low byte, because those members could generate
     * the same session IDs.
     *
     * @throws IllegalArgumentException if an ID is not allowed or collides with another
     */
    public static void checkServerIds(Collection<Long> ids) {
        SortedMap<Integer, Long> seen = new TreeMap<>();
        for (long id : ids) {
            EnsembleMember.checkServerId(id);
            Long other = seen.put(EnsembleMember.lastByte(id), id);
            if (other != null) {
                throw new IllegalArgumentException("Options server." + other + " and server." + id
                        + ": the IDs have the same lowest byte, so both members would generate the same session"
                        + " IDs. Choose IDs that do not differ by a multiple of 256.");
            }
        }
    }

    private static void checkPorts(Collection<EnsembleMember> members) {
        boolean voter = false;
        Set<String> seen = new HashSet<>();
        for (EnsembleMember member : members) {
            voter |= member.voter();
            for (EnsembleMember.Address address : member.addresses()) {
                for (int port : new int[] {address.quorumPort(), address.electionPort()}) {
                    if (port != 0 && !seen.add(address.host() + " " + port)) {
                        throw new IllegalArgumentException(
                                "Option server." + member.serverId() + ": " + address.host() + ":" + port
                                        + " is used twice. Give every member its own quorum port and election port.");
                    }
                }
            }
        }
        if (!voter) {
            throw new IllegalArgumentException(
                    "There is no participant among the server entries. At least one is required.");
        }
    }

    private static void checkGroups(
            SortedMap<Long, EnsembleMember> members,
            SortedMap<Long, SortedSet<Long>> groups,
            SortedMap<Long, Long> weights) {
        if (groups.isEmpty() && !weights.isEmpty()) {
            throw new IllegalArgumentException("Option weight." + weights.firstKey()
                    + ": a weight applies only within a group. Give every participant a group, or remove the weights.");
        }
        weights.forEach((id, weight) -> {
            if (weight < 0 || weight > WEIGHT_MAX) {
                throw new IllegalArgumentException("Option weight." + id + ": value '" + weight
                        + "' is invalid. Expected an integer from 0 to " + WEIGHT_MAX + ".");
            }
        });
        Set<Long> grouped = new HashSet<>();
        groups.forEach((group, ids) -> ids.forEach(id -> {
            if (!members.containsKey(id)) {
                throw new IllegalArgumentException("Option group." + group + ": there is no server." + id + ".");
            }
            if (!grouped.add(id)) {
                throw new IllegalArgumentException(
                        "Option group." + group + ": server." + id + " is also in another group.");
            }
        }));
        long total = 0;
        for (EnsembleMember member : members.values()) {
            if (!groups.isEmpty() && member.voter() && !grouped.contains(member.serverId())) {
                throw new IllegalArgumentException(
                        "Option server." + member.serverId()
                                + ": the participant is not in any group. If groups are used, every participant must be in one.");
            }
            total += member.voter() ? weights.getOrDefault(member.serverId(), 1L) : 0;
        }
        if (!groups.isEmpty() && total == 0) {
            throw new IllegalArgumentException(
                    "All weights are 0. At least one participant must have a positive weight.");
        }
    }
}
