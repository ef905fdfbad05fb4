package dev.baton.cli.doctor;

import dev.baton.cli.CommandException;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares the running members with each other. */
final class EnsembleCheck {
    private static final Duration SKEW_MAX = Duration.ofSeconds(2);

    private final EnsembleState ensemble;
    private final List<MemberState> members;
    private final List<Finding> findings = new ArrayList<>();

    EnsembleCheck(EnsembleState ensemble) {
        this.ensemble = ensemble;
        this.members = ensemble.members();
    }

    List<Finding> findings() {
        members.forEach(this::checkAnswer);
        checkVersions();
        checkAdmins();
        return findings;
    }

    private void checkAnswer(MemberState state) {
        String name = "member " + state.address();
        if (state.isSeparate(members)) {
            findings.add(Finding.error(name, MemberState.SEPARATE));
        } else if (state.isBlocked()) {
            findings.add(Finding.error(name, "serves as " + state.role() + ", but " + state.problem()));
        } else if (ensemble.isRemoved(state)) {
            findings.add(Finding.warn(
                    "server " + state.address(),
                    "runs, but is no member. Stop it, or add it with 'baton member add'."));
        } else if (state.isServing() && state.isDiskFull()) {
            findings.add(Finding.warn(name, MemberState.DISK_FULL));
        } else if (state.isServing() && state.isDiskSlow()) {
            findings.add(Finding.warn(name, MemberState.DISK_SLOW));
        } else if (state.isServing()) {
            findings.add(Finding.ok(name, "serves as " + state.role()));
        } else {
            findings.add(Finding.error(name, "does not serve: " + state.problem()));
        }
    }

    private void checkVersions() {
        TreeSet<String> versions = new TreeSet<>();
        members.stream().map(MemberState::version).forEach(version -> {
            if (version != null) {
                versions.add(version);
            }
        });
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
                add(numbers, number(admin), state);
                add(lists, voters(admin), state);
                checkClock(state, admin);
            } catch (CommandException e) {
                // The member has stopped since the probe.
                silent.add(state.address().toString());
            }
        }
        numbers.forEach((number, addresses) -> {
            if (addresses.size() > 1) {
                findings.add(Finding.error(
                        "myid",
                        "Number " + number + " belongs to " + String.join(" and ", addresses)
                                + ". Correct the file myid of one."));
            }
        });
        if (lists.size() > 1) {
            findings.add(Finding.error(
                    "members",
                    "The lists of members differ: " + lists + ". Correct the server lines, one restart at a time."));
        } else if (!lists.isEmpty()) {
            findings.add(Finding.ok("members", "All members have the same list."));
        }
        if (!silent.isEmpty()) {
            findings.add(Finding.skipped(
                    "admin HTTP",
                    "No answer from " + String.join(", ", silent)
                            + ". Their lists, numbers and clocks are not checked. See option --admin."));
        }
    }

    private static void add(Map<Object, List<String>> groups, @Nullable String value, MemberState state) {
        if (value != null) {
            groups.computeIfAbsent(value, key -> new ArrayList<>())
                    .add(state.address().toString());
        }
    }

    private static @Nullable String number(AdminClient admin) {
        Object id = admin.get("configuration").get("server_id");
        return id == null ? null : id.toString();
    }

    /** Returns the numbers and addresses of the voters that a member knows. */
    private static @Nullable String voters(AdminClient admin) {
        try {
            if (admin.get("voting_view").get("current_config") instanceof Map<?, ?> voters) {
                Map<String, Object> list = new TreeMap<>();
                voters.forEach((id, voter) -> list.put(
                        String.valueOf(id),
                        voter instanceof Map<?, ?> map ? String.valueOf(map.get("server_addresses")) : ""));
                return list.toString();
            }
        } catch (CommandException e) {
            // A standalone server has no list.
        }
        return null;
    }

    private void checkClock(MemberState state, AdminClient admin) {
        Instant there = admin.clock();
        if (there == null) {
            findings.add(Finding.skipped("clock", state.address() + " does not send its time over HTTP."));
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
