package dev.baton.cli.doctor;

import dev.baton.cli.CommandException;
import dev.baton.cli.ensemble.Diagnosis;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Health;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares the running members with each other. */
final class EnsembleCheck {
    private static final String MIXED_CHANGE = " While the ensemble has Apache ZooKeeper members, changing the members"
            + " through the files is not supported and can stall elections. Finish the migration first, or use reconfig.";

    private static final Duration SKEW_MAX = Duration.ofSeconds(2);

    private final EnsembleState ensemble;
    private final List<MemberState> members;
    private final List<Finding> findings = new ArrayList<>();

    EnsembleCheck(EnsembleState ensemble) {
        this.ensemble = ensemble;
        this.members = ensemble.members();
    }

    List<Finding> findings() {
        for (Verdict.Finding finding : Health.of(ensemble).verdict().findings()) {
            findings.add(new Finding(levelOf(finding.level()), "health", finding.text()));
        }
        members.forEach(this::checkAnswer);
        checkVersions();
        checkAdmins();
        return findings;
    }

    private static Finding.Level levelOf(Verdict.Level level) {
        return switch (level) {
            case GOOD -> Finding.Level.OK;
            case UNKNOWN -> Finding.Level.SKIPPED;
            case WARNING -> Finding.Level.WARN;
            case ERROR -> Finding.Level.ERROR;
        };
    }

    private void checkAnswer(MemberState state) {
        String name = (ensemble.isRemoved(state) ? "server " : "member ") + state.address();
        Diagnosis diagnosis = Diagnosis.of(state, ensemble);
        String text = diagnosis.text();
        if (text == null && state.has(Condition.DISK_LOW)) {
            findings.add(Finding.ofLowDisk(name, "has less than 10% free disk space.", state.diskFreeBytes()));
            return;
        }
        // The health rows explain the conditions.
        Condition condition = state.mainCondition();
        String serving =
                "is serving as " + state.role() + (condition == null ? "" : ", with the condition " + condition.label())
                        + (state.networkProblem() == null ? "" : ": it " + state.networkProblem());
        findings.add(new Finding(levelOf(diagnosis.level()), name, text == null ? serving : text));
    }

    private void checkVersions() {
        TreeSet<String> versions = new TreeSet<>();
        members.stream().map(MemberState::version).filter(Objects::nonNull).forEach(versions::add);
        if (versions.isEmpty()) {
            findings.add(Finding.skipped("versions", "No server reports its version."));
            return;
        }
        findings.add(
                versions.size() < 2
                        ? Finding.ok("versions", String.join(", ", versions))
                        : Finding.warn("versions", String.join(", ", versions) + ". Finish the upgrade soon."));
    }

    private void checkAdmins() {
        Map<Object, List<String>> numbers = new TreeMap<>();
        Map<Object, List<String>> lists = new TreeMap<>();
        List<String> silent = new ArrayList<>();
        for (MemberState state : members) {
            AdminClient admin = state.admin();
            if (admin == null) {
                silent.add(state.address().toString());
                continue;
            }
            try {
                add(numbers, Objects.toString(admin.get("configuration").get("server_id"), null), state);
                add(lists, voters(admin), state);
                checkClock(state, admin);
            } catch (CommandException e) {
                findings.add(Finding.skipped("admin HTTP", state.address() + " was not checked. " + e.getMessage()));
            }
        }
        numbers.forEach((number, addresses) -> {
            if (addresses.size() > 1) {
                findings.add(Finding.error(
                        "myid",
                        "Server ID " + number + " is used by " + String.join(" and ", addresses)
                                + ". Give each a unique ID in its myid file."));
            }
        });
        if (lists.size() > 1) {
            boolean mixed = members.stream().anyMatch(MemberState::isApache)
                    && !members.stream().allMatch(MemberState::isApache);
            findings.add(Finding.error(
                    "members",
                    "The member lists differ: " + lists
                            + ". Correct the server.N entries, and restart one member at a time."
                            + (mixed ? MIXED_CHANGE : "")));
        } else if (!lists.isEmpty()) {
            int compared = lists.values().iterator().next().size();
            findings.add(
                    compared >= Math.max(members.size(), ensemble.namedMembers().size())
                            ? Finding.ok("members", "All members have the same member list.")
                            : Finding.skipped(
                                    "members", "Only " + compared + " of the member lists could be read. They agree."));
        }
        if (!silent.isEmpty()) {
            findings.add(Finding.skipped(
                    "admin HTTP",
                    "No admin port is usable for " + String.join(", ", silent)
                            + ". Their member lists, server IDs, settings and clocks were not"
                            + " checked. Set the admin address with --admin."));
        }
    }

    private static void add(Map<Object, List<String>> groups, @Nullable String value, MemberState state) {
        if (value != null) {
            groups.computeIfAbsent(value, key -> new ArrayList<>())
                    .add(state.address().toString());
        }
    }

    /** Returns the server IDs and addresses of the voters that a member knows. */
    private static @Nullable String voters(AdminClient admin) {
        // A standalone server has no member list.
        if (admin.tryGet("voting_view").orElse(Map.of()).get("current_config") instanceof Map<?, ?> voters) {
            Map<String, Object> list = new TreeMap<>();
            voters.forEach((id, voter) -> list.put(
                    String.valueOf(id),
                    voter instanceof Map<?, ?> map ? String.valueOf(map.get("server_addresses")) : ""));
            return list.toString();
        }

        return null;
    }

    private void checkClock(MemberState state, AdminClient admin) {
        Instant there = admin.clock();
        if (there == null) {
            findings.add(Finding.skipped("clock", state.address() + " does not report its time over HTTP."));
            return;
        }
        Duration skew = Duration.between(Instant.now(), there).abs();
        if (skew.compareTo(SKEW_MAX) > 0) {
            findings.add(Finding.warn(
                    "clock",
                    "The clock of " + state.address() + " differs by " + skew.toSeconds()
                            + " s from this machine. Check NTP on both."));
        }
    }
}
