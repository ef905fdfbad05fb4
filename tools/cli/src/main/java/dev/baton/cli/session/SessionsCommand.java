package dev.baton.cli.session;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ensemble.EnsembleProbe;
import dev.baton.cli.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the sessions of all members. */
@Command(
        name = "sessions",
        description = {
            "Lists the client sessions of the whole ensemble.",
            "Shows each session's client, ephemeral znodes and latency.",
            "Requires the admin port of any member, or the four-letter words cons and dump. Exits with 7 if a member is missing."
        },
        footer = {"", "Example:", "  baton sessions --by host"})
public final class SessionsCommand implements Callable<Integer> {
    private final BatonCommand baton;

    /** Selects what each row of the result describes. */
    enum Group {
        SESSION,
        HOST,
        MEMBER
    }

    @Option(names = "--by", paramLabel = "GROUP", description = "Group by session, host or member. Default: session.")
    private Group by = Group.SESSION;

    /** A result row that aggregates the sessions of one host or member. */
    private record Row(String name, List<SessionInfo> sessions) {
        long ephemerals() {
            return sessions.stream().mapToLong(SessionInfo::ephemerals).sum();
        }

        long maxLatency() {
            return sessions.stream().mapToLong(SessionInfo::maxLatency).max().orElse(0);
        }
    }

    public SessionsCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws InterruptedException {
        SessionInfo.Listing listing = SessionInfo.list(baton.access(), EnsembleProbe.require(baton));
        List<SessionInfo> sessions = listing.sessions();
        if (by == Group.SESSION) {
            baton.printer().print(table(), sessions);
            return listing.report(baton);
        }
        Map<String, List<SessionInfo>> groups = new TreeMap<>();
        for (SessionInfo session : sessions) {
            @Nullable String name = by == Group.HOST ? session.host() : session.member();
            groups.computeIfAbsent(name == null ? "-" : name, key -> new ArrayList<>())
                    .add(session);
        }
        List<Row> rows = groups.entrySet().stream()
                .map(group -> new Row(group.getKey(), group.getValue()))
                .toList();
        Table<Row> table = new Table<Row>()
                .column(by.name(), by == Group.HOST ? "host" : "member", Row::name)
                .column("SESSIONS", "sessions", row -> row.sessions().size())
                .column("EPHEMERALS", "ephemerals", Row::ephemerals)
                .column("MAX LATENCY", "maxLatencyMillis", Row::maxLatency, row -> row.maxLatency() + " ms");
        baton.printer().print(table, rows);
        return listing.report(baton);
    }

    static Table<SessionInfo> table() {
        return new Table<SessionInfo>()
                .column("SESSION", "session", SessionInfo::hexId)
                .column("CLIENT", "client", SessionInfo::client)
                .column("MEMBER", "member", SessionInfo::member)
                .column("TIMEOUT", "timeoutMillis", SessionInfo::timeout, session -> session.timeout() + " ms")
                .column("EPHEMERALS", "ephemerals", SessionInfo::ephemerals)
                .column(
                        "MAX LATENCY",
                        "maxLatencyMillis",
                        SessionInfo::maxLatency,
                        session -> session.maxLatency() + " ms");
    }
}
