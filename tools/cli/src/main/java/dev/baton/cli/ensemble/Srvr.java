package dev.baton.cli.ensemble;

import dev.baton.server.health.Condition;
import dev.baton.server.stats.ServerMode;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A server's response to {@code srvr}. That is the only report that every Apache ZooKeeper server gives, and it is meant
 * for people, so this record is the one place that knows its wording.
 *
 * @param version the server's version; null while it has no role
 * @param zxid the last transaction that the server has applied, or -1
 * @param connections the number of client connections, or null
 * @param isCatchingUp whether the server has found its leader, and is still receiving data
 * @param waiting whom the server is waiting for in order to protect data, for how long, and how to end the wait, as a
 *     clause to follow its address
 * @param dataProblem how the server's data differs from that of others, with the remedy
 * @param networkProblem the server's failing connections to others, as a clause to follow its address
 */
public record Srvr(
        ServerMode mode,
        @Nullable Version version,
        long zxid,
        @Nullable Long connections,
        Set<Condition> conditions,
        boolean isCatchingUp,
        @Nullable String waiting,
        @Nullable String dataProblem,
        @Nullable String networkProblem) {
    /** What is known about a member that cannot be asked yet, because its leader is still sending it data. */
    static final Srvr CATCHING_UP = new Srvr(ServerMode.NOT_SERVING, null, -1, null, Set.of(), true, null, null, null);

    private static final String BATON = "-baton-";

    /** The product that a server runs. */
    public record Version(boolean isApache, String number) {
        /** Parses {@code 3.9.5-COMMIT, built on ...} or {@code 3.9.5-baton-0.1.0, built on ...}. */
        private static Version parse(String text) {
            int baton = text.indexOf(BATON);
            return baton < 0
                    ? new Version(true, text.replaceFirst("[-,].*", ""))
                    : new Version(false, text.substring(baton + BATON.length()).replaceFirst(",.*", ""));
        }

        @Override
        public String toString() {
            return (isApache ? "zookeeper " : "baton ") + number;
        }
    }

    /** Parses a response. Returns null if it is something else, such as the error page of a web server. */
    public static @Nullable Srvr parse(String text) {
        Map<String, String> lines = new HashMap<>();
        text.lines()
                .map(line -> line.split(": ", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> lines.put(pair[0], pair[1]));
        ServerMode mode = Arrays.stream(ServerMode.values())
                .filter(one -> one.label().equals(lines.get("Mode")))
                .findFirst()
                .orElse(text.contains("not currently serving") ? ServerMode.NOT_SERVING : null);
        if (mode == null) {
            return null;
        }
        String version = lines.get("Zookeeper version");
        String zxid = lines.get("Zxid");
        String connections = lines.get("Connections");
        String dataProblem = lines.get("Data problem");
        Set<Condition> conditions = EnumSet.noneOf(Condition.class);
        Arrays.stream(lines.getOrDefault("Conditions", "").split(" "))
                .map(Condition::ofLabel)
                .filter(Objects::nonNull)
                .forEach(conditions::add);
        if (dataProblem != null) {
            conditions.add(Condition.DATA_DIFFERS);
        }
        return new Srvr(
                mode,
                version == null ? null : Version.parse(version),
                zxid == null ? -1 : Long.parseUnsignedLong(zxid.replaceFirst("^0x", ""), 16),
                connections == null ? null : Long.valueOf(connections),
                conditions,
                lines.containsKey("Catching up"),
                lines.get("Waiting"),
                dataProblem,
                lines.get("Network"));
    }
}
