package dev.baton.cli.doctor;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.Problem;
import dev.baton.cli.net.ShortSession;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.StartChecks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Compares the settings of the running members, and warns about those that endanger data. */
final class SettingsCheck {
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final double MIB = 1 << 20;

    /** The same {@code -Xmx} gives slightly different heaps with different garbage collectors. */
    private static final double HEAP_RATIO_MAX = 1.15;

    /** Matches the options, besides paths, that describe one machine. All others should be the same on all members. */
    private static final Pattern OF_ONE_MACHINE = Pattern.compile(
            "(client|secureClient)Port.*|peerType|quorumListenOnAllIPs|(admin|metricsProvider)\\..*|.*Store\\..*");

    /** The settings that Apache ZooKeeper reports too, and their names in the {@code configuration} command. */
    private static final Map<String, String> OF_ALL_SERVERS = Map.of(
            "tickTime", "tick_time",
            "minSessionTimeout", "min_session_timeout",
            "maxSessionTimeout", "max_session_timeout",
            "maxClientCnxns", "max_client_cnxns");

    private final BatonCommand baton;
    private final List<MemberState> members;

    /** The settings of each member that has reported them, by option. A secret is only known to be set or not. */
    private final Map<MemberState, Map<String, String>> settings = new LinkedHashMap<>();

    private final List<Finding> findings = new ArrayList<>();

    SettingsCheck(BatonCommand baton, EnsembleState ensemble) {
        this.baton = baton;
        this.members = ensemble.members().stream()
                .filter(state -> !state.isSeparate(ensemble.members()))
                .toList();
    }

    /** Returns the warnings about unsafe options that a member with these settings has logged. */
    private static List<String> unsafe(Map<String, String> values) {
        ServerOptions options = ServerOptions.DEFAULT;
        for (ServerOption<?> option : OptionTable.rows()) {
            // Only switches can be unsafe. Other values may be masked, or valid only on the member's machine.
            if (option.defaultValue() instanceof Boolean && values.containsKey(option.key())) {
                options = options.with(option.key(), values.get(option.key()));
            }
        }
        return StartChecks.unsafeOptions(options);
    }

    List<Finding> findings() {
        members.forEach(this::read);
        OptionTable.rows().stream()
                .filter(option -> !option.isPath()
                        && !OF_ONE_MACHINE.matcher(option.key()).matches())
                .forEach(this::compare);
        compareHeaps();
        if (findings.isEmpty() && settings.size() > 1) {
            boolean complete =
                    settings.size() == members.size() && members.stream().noneMatch(MemberState::isApache);
            findings.add(
                    complete
                            ? Finding.ok("settings", "All members have the same settings.")
                            : Finding.skipped(
                                    "settings", "Not all members report all their settings. The known ones agree."));
        }
        Map<String, List<MemberState>> warnings = new LinkedHashMap<>();
        settings.forEach((state, values) -> unsafe(values)
                .forEach(warning -> warnings.computeIfAbsent(warning, key -> new ArrayList<>())
                        .add(state)));
        warnings.forEach((warning, states) ->
                findings.add(Finding.warn("settings", warning + " This affects " + addresses(states) + ".")));
        compareSessionSecrets();
        return findings;
    }

    private void read(MemberState state) {
        AdminClient admin = state.admin();
        if (admin == null) {
            return;
        }
        try {
            Map<String, String> values = new HashMap<>(state.isApache() ? Map.of() : admin.settings());
            Map<String, ?> configuration = admin.get("configuration");
            OF_ALL_SERVERS.forEach((option, name) -> values.put(option, String.valueOf(configuration.get(name))));
            settings.put(state, values);
        } catch (CommandException e) {
            findings.add(Finding.skipped("settings", state.address() + " was not checked. " + e.getMessage()));
        }
    }

    private void compare(ServerOption<?> option) {
        Map<String, List<MemberState>> groups = new LinkedHashMap<>();
        settings.forEach((state, values) -> {
            String value = values.get(option.key());
            if (value != null) {
                groups.computeIfAbsent(value.isEmpty() ? "not set" : value, key -> new ArrayList<>())
                        .add(state);
            }
        });
        if (groups.size() > 1) {
            findings.add(Finding.warn(
                    "settings",
                    option + " differs: "
                            + groups.entrySet().stream()
                                    .map(group -> group.getKey() + " on " + addresses(group.getValue()))
                                    .collect(Collectors.joining("; "))
                            + "."));
        }
    }

    private void compareHeaps() {
        DoubleSummaryStatistics heaps = new DoubleSummaryStatistics();
        List<String> texts = new ArrayList<>();
        for (MemberState state : members) {
            Double bytes = state.heapBytesMax();
            if (bytes != null) {
                heaps.accept(bytes);
                texts.add(Math.round(bytes / MIB) + " MiB on " + state.address());
            }
        }
        if (texts.size() > 1 && heaps.getMax() > heaps.getMin() * HEAP_RATIO_MAX) {
            findings.add(Finding.warn(
                    "settings",
                    "The heap differs: " + String.join("; ", texts)
                            + ". A leader with a larger heap accepts more data than the others can hold."));
        }
    }

    /**
     * Compares the session secrets by moving a session between members. No member has to reveal anything about its
     * secret, and this needs no admin port.
     */
    private void compareSessionSecrets() {
        String name = OptionTable.SESSION_SECRET.key();
        List<MemberState> serving = members.stream()
                .filter(state -> state.isServing() && !state.isBlocked() && !state.refusesClients())
                .toList();
        List<String> localSessions = settings.values().stream()
                .map(values -> values.getOrDefault(OptionTable.LOCAL_SESSIONS.key(), ""))
                .toList();
        if (members.size() < 2) {
            return;
        }
        if (serving.size() < 2 || localSessions.contains("true")) {
            findings.add(Finding.skipped(name, "Comparing it needs two serving members without local sessions."));
            return;
        }
        try {
            List<List<MemberState>> groups = groupBySecret(serving);
            if (groups.size() == 1) {
                findings.add(checkCommonSecret(name, serving));
                return;
            }
            String text = "A client loses its session when it moves between "
                    + groups.stream().map(group -> "[" + addresses(group) + "]").collect(Collectors.joining(" and "))
                    + ". Give all members the same " + name + ", or none while one of them runs Apache ZooKeeper.";
            // Local sessions cannot move at all.
            findings.add(
                    groups.size() < serving.size() || localSessions.contains("false")
                            ? Finding.error(name, text)
                            : Finding.warn(name, text + " With localSessionsEnabled, this result is normal."));
        } catch (IOException e) {
            findings.add(Finding.skipped(name, "Cannot move a session between the members: " + Problem.of(e) + "."));
        }
    }

    /** Members that accept each other's sessions have the same secret, or none at all. */
    private Finding checkCommonSecret(String name, List<MemberState> serving) throws IOException {
        try (ShortSession session =
                ShortSession.open(serving.get(0).address(), baton.access().tls(), (int)
                        baton.access().timeout(WAIT).toMillis())) {
            if (!session.hasPredictablePassword()) {
                return Finding.ok(name, "Sessions can move between " + addresses(serving) + ".");
            }
        }
        if (members.stream().anyMatch(MemberState::isApache)) {
            return Finding.skipped(name, "Apache ZooKeeper has none. Set it once all members run Baton.");
        }
        return Finding.warn(
                name,
                "No member has one, so a client that knows the ID of a session can take it over. Give all members the same "
                        + name + ". That ends all sessions once.");
    }

    private List<List<MemberState>> groupBySecret(List<MemberState> serving) throws IOException {
        int millis = (int) baton.access().timeout(WAIT).toMillis();
        List<List<MemberState>> groups = new ArrayList<>();
        List<MemberState> left = new ArrayList<>(serving);
        while (!left.isEmpty()) {
            MemberState first = left.remove(0);
            List<MemberState> group = new ArrayList<>(List.of(first));
            for (MemberState other : left) {
                try (ShortSession session =
                        ShortSession.open(first.address(), baton.access().tls(), millis)) {
                    if (session.closeAt(other.address(), baton.access().tls(), millis)) {
                        group.add(other);
                    }
                }
            }
            left.removeAll(group);
            groups.add(group);
        }
        return groups;
    }

    private static String addresses(Collection<MemberState> states) {
        return states.stream().map(state -> state.address().toString()).collect(Collectors.joining(", "));
    }
}
