package dev.baton.cli.ensemble;

import dev.baton.server.admin.contract.MemberReport;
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
 * Parses a server's response to {@code srvr}. That is the only report that every Apache ZooKeeper server gives, and it is
 * meant for people, so this class is the one place that knows its wording.
 */
public final class Srvr {
    private Srvr() {}

    /** Parses a response. Returns null if it is something else, such as the error page of a web server. */
    public static @Nullable MemberReport parse(String text) {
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
        return new MemberReport(
                mode,
                lines.get("Zookeeper version"),
                zxid == null ? -1 : Long.parseUnsignedLong(zxid.replaceFirst("^0x", ""), 16),
                connections == null ? null : Long.valueOf(connections),
                conditions,
                lines.containsKey("Catching up"),
                lines.get("Waiting"),
                dataProblem,
                lines.get("Network"));
    }
}
