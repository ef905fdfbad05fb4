package dev.baton.server.health;

import dev.baton.server.quorum.QuorumVerifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The health of an ensemble, as the console, {@code baton status}, {@code baton doctor} and the metrics show it.
 *
 * @param findings what an operator should know, most important first; never empty
 * @param spare how many arbitrary voters may fail before writes stop, or null if that is unknown or writes have stopped
 */
public record Verdict(List<Finding> findings, @Nullable Integer spare) {
    /**
     * The highest number of tolerated voter failures that is computed, since the cost grows quickly. It is enough for
     * an ensemble of nine voters.
     */
    private static final int SPARE_MAX = 4;

    /** The severity of a finding, in ascending order. The metric {@code baton_health} is the ordinal. */
    public enum Level {
        /** All members are known to be available, and none reports a problem. */
        GOOD,
        /** No problem is known, but there is no evidence about some members. */
        UNKNOWN,
        /** Clients are served, but an operator should act. */
        WARNING,
        /** Clients are not being served, a limit refuses work for all of them, or they may read incorrect data. */
        ERROR;

        /** Returns the name used in API responses. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A single finding about the health of the ensemble.
     *
     * @param detail the evidence or the consequence; may be empty
     * @param condition the condition that the finding is about, or null if it is about something else
     */
    public record Finding(
            Level level,
            String sentence,
            String detail,
            @Nullable Condition condition) {
        /** Creates a finding that is not about a condition. */
        public Finding(Level level, String sentence, String detail) {
            this(level, sentence, detail, null);
        }

        /** Returns the sentence and the detail as one text. */
        public String text() {
            return detail.isEmpty() ? sentence : sentence + (sentence.endsWith(".") ? " " : ". ") + detail;
        }
    }

    /** Returns the level of the most important finding. */
    public Level level() {
        return findings.get(0).level();
    }

    /** Returns the most important finding in a sentence or two. */
    public String sentence() {
        return findings.get(0).sentence();
    }

    /** Returns this verdict with a further problem, which replaces any finding that all is well. */
    public Verdict with(Finding problem) {
        List<Finding> all = new ArrayList<>(List.of(problem));
        findings.stream().filter(finding -> finding.level() != Level.GOOD).forEach(all::add);
        return new Verdict(sorted(all), spare);
    }

    /** Returns a verdict that begins with a given finding, followed by the conditions that the members report. */
    public static Verdict startingWith(Finding first, List<MemberHealth> members) {
        List<Finding> findings = new ArrayList<>(List.of(first));
        findings.addAll(ofConditions(members));
        return new Verdict(sorted(findings), null);
    }

    /** Assesses the health of a standalone server that is serving clients. */
    public static Verdict ofStandalone(MemberHealth server) {
        List<Finding> findings = ofConditions(List.of(server));
        return new Verdict(
                findings.isEmpty()
                        ? List.of(allAvailable(List.of(server), "standalone server, tolerates no failure"))
                        : findings,
                0);
    }

    /**
     * Assesses the health of an ensemble that has a leader.
     *
     * @param members all members, including the calling one
     */
    public static Verdict of(List<MemberHealth> members, QuorumVerifier quorum) {
        List<MemberHealth> unknown = select(members, member -> member.presence() == Presence.UNKNOWN);
        List<MemberHealth> joining = select(members, member -> member.presence() == Presence.JOINING);
        List<MemberHealth> missing = select(
                members, member -> !member.isAvailable() && !unknown.contains(member) && !joining.contains(member));
        SortedSet<Long> available = voterIds(select(members, MemberHealth::isAvailable));
        SortedSet<Long> unknownVoters = voterIds(unknown);
        if (!quorum.isQuorum(id -> available.contains(id) || unknownVoters.contains(id))) {
            return startingWith(
                    new Finding(
                            Level.ERROR, "Too few members are responding: clients cannot write.", problems(members)),
                    members);
        }
        List<Finding> findings = new ArrayList<>();
        if (!missing.isEmpty()) {
            findings.add(new Finding(Level.WARNING, subject(missing) + " missing.", problems(missing)));
        }
        if (!joining.isEmpty()) {
            findings.add(new Finding(
                    Level.WARNING,
                    subject(joining) + " catching up.",
                    "A member serves clients once it has received the leader's data."));
        }
        findings.addAll(ofConditions(members));
        if (!unknown.isEmpty()) {
            findings.add(
                    new Finding(Level.UNKNOWN, "The state of " + names(unknown) + " is unknown.", problems(unknown)));
        }
        // Voters that cannot reach each other cannot replace a leader, however many of them are up.
        if (!unknownVoters.isEmpty()
                || members.stream()
                        .anyMatch(member ->
                                member.voter() && member.isAvailable() && member.has(Condition.LINK_FAILING))) {
            return new Verdict(sorted(findings), null);
        }
        int spare = spareOf(quorum, available);
        boolean degraded = available.size() < voterIds(members).size();
        String tolerance = toleranceOf(spare, degraded);
        return new Verdict(
                findings.isEmpty()
                        ? List.of(allAvailable(members, tolerance))
                        : withSuffix(findings, "The ensemble " + tolerance + "."),
                spare);
    }

    /**
     * Returns the finding to report when all members are available. It says "Healthy" only if every member has reported on
     * its disks and data.
     */
    private static Finding allAvailable(List<MemberHealth> members, String tolerance) {
        List<MemberHealth> silent = select(members, member -> member.conditions() == null);
        return silent.isEmpty()
                ? new Finding(Level.GOOD, "Healthy: " + tolerance, "")
                : new Finding(
                        Level.GOOD,
                        "Available: " + tolerance,
                        "No disk or data status is available for " + names(silent)
                                + ". Only Baton servers report them.");
    }

    /** Returns the findings about the conditions that the members report, most important first. */
    public static List<Finding> ofConditions(List<MemberHealth> members) {
        List<Finding> findings = new ArrayList<>();
        List<MemberHealth> differing = select(members, member -> member.has(Condition.DATA_DIFFERS));
        if (!differing.isEmpty()) {
            String detail = "Reported by " + names(differing) + ". See 'Data of a member differs' in the runbook.";
            // A member whose data differs from the others' is an error only while it is serving. Once a quorum agrees
            // on a different digest, it stops serving and no client can read its data.
            findings.add(
                    differing.stream().anyMatch(member -> member.presence() == Presence.SERVING)
                            ? new Finding(
                                    Level.ERROR,
                                    "Members have different data: clients can read wrong values.",
                                    detail,
                                    Condition.DATA_DIFFERS)
                            : new Finding(
                                    Level.WARNING,
                                    "The data of " + names(differing) + " differs.",
                                    detail,
                                    Condition.DATA_DIFFERS));
        }
        for (Limit limit : Limit.values()) {
            add(
                    findings,
                    members,
                    Condition.at(limit),
                    limit.affectsAll ? Level.ERROR : Level.WARNING,
                    "The limit on " + limit.subject + " is reached on %s: " + limit.effect + ".",
                    limit.remedy);
            add(
                    findings,
                    select(members, member -> !member.has(Condition.at(limit))),
                    Condition.near(limit),
                    Level.WARNING,
                    "The limit on " + limit.subject + " is nearly reached on %s.",
                    "At the limit, " + limit.effect + ". " + limit.remedy);
        }
        // The cause may be the network, TLS or a login. Only the reason that the member gives can tell.
        List<MemberHealth> failing = select(members, member -> member.has(Condition.LINK_FAILING));
        add(
                findings,
                members,
                Condition.LINK_FAILING,
                Level.WARNING,
                "Connections to other members are failing on %s.",
                // The problem of a member that is not serving is reported along with its absence.
                (problems(select(failing, MemberHealth::isAvailable)) + " See 'No quorum' in the runbook.").strip());
        add(
                findings,
                members,
                Condition.CERTIFICATE_EXPIRED,
                Level.ERROR,
                "A certificate has expired on %s: new TLS connections fail.",
                "See 'Certificates' in the runbook.");
        add(
                findings,
                members,
                Condition.CLIENTS_AHEAD,
                Level.WARNING,
                "Clients are refused on %s, because they have seen newer data.",
                "If the data was deleted or replaced, restart the clients that the member's log names.");
        add(
                findings,
                members,
                Condition.CLIENTS_UNAUTHENTICATED,
                Level.WARNING,
                "Clients are refused on %s, because they have not authenticated.",
                "Give the clients that the member's log names credentials, or correct enforce.auth.schemes.");
        add(
                findings,
                members,
                Condition.DISK_LOW,
                Level.WARNING,
                "Disk space is low on %s.",
                "A server stops when it cannot write its log. See 'The disk is full' in the runbook.");
        add(
                findings,
                members,
                Condition.CERTIFICATE_REJECTED,
                Level.WARNING,
                "The changed TLS files are unusable on %s.",
                "The previous ones work only until a restart. The member's log and 'baton doctor zoo.cfg' give the reason.");
        add(
                findings,
                members,
                Condition.CERTIFICATE_EXPIRING,
                Level.WARNING,
                "A certificate expires soon on %s.",
                "New TLS connections will then fail. See 'Certificates' in the runbook.");
        add(
                findings,
                members,
                Condition.DISK_SLOW,
                Level.WARNING,
                "The disk is slow on %s.",
                "Writes wait for a slow disk unless a quorum has faster ones. See 'Slow writes' in the runbook.");
        return sorted(findings);
    }

    /** Adds a finding if any members have a condition. Their names replace {@code %s} in the sentence. */
    private static void add(
            List<Finding> findings,
            List<MemberHealth> members,
            Condition condition,
            Level level,
            String sentence,
            String detail) {
        List<MemberHealth> affected = select(members, member -> member.has(condition));
        if (!affected.isEmpty()) {
            findings.add(new Finding(level, sentence.replace("%s", names(affected)), detail, condition));
        }
    }

    /** Sorts the findings by importance, and appends a suffix to the first one unless it is an error. */
    private static List<Finding> withSuffix(List<Finding> findings, String suffix) {
        List<Finding> all = new ArrayList<>(sorted(findings));
        Finding first = all.get(0);
        if (first.level() != Level.ERROR) {
            all.set(0, new Finding(first.level(), first.sentence() + " " + suffix, first.detail()));
        }
        return List.copyOf(all);
    }

    private static List<Finding> sorted(List<Finding> findings) {
        return findings.stream()
                .sorted(Comparator.comparing(Finding::level).reversed())
                .toList();
    }

    private static String toleranceOf(int spare, boolean degraded) {
        String count = List.of("no", "one", "two", "three", "four").get(spare);
        return "tolerates " + count + (degraded ? " further" : "") + (spare > 1 ? " failures" : " failure");
    }

    /** Returns a sentence for each member that has a problem. */
    public static String problems(List<MemberHealth> members) {
        return members.stream()
                .filter(member -> member.problem() != null)
                .map(member -> "Member " + member.name() + ": " + member.problem() + ".")
                .collect(Collectors.joining(" "));
    }

    private static String subject(List<MemberHealth> members) {
        String kind = members.stream().anyMatch(MemberHealth::voter) ? "Member" : "Observer";
        return kind + (members.size() == 1 ? " " + list(members) + " is" : "s " + list(members) + " are");
    }

    private static String names(List<MemberHealth> members) {
        return (members.size() == 1 ? "member " : "members ") + list(members);
    }

    private static String list(List<MemberHealth> members) {
        List<String> names = members.stream().map(MemberHealth::name).toList();
        int last = names.size() - 1;
        return last == 0 ? names.get(0) : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
    }

    private static List<MemberHealth> select(List<MemberHealth> members, Predicate<MemberHealth> test) {
        return members.stream()
                .filter(test)
                .sorted(Comparator.comparingLong(MemberHealth::id))
                .toList();
    }

    private static SortedSet<Long> voterIds(List<MemberHealth> members) {
        return members.stream()
                .filter(MemberHealth::voter)
                .map(MemberHealth::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns how many arbitrary failures among the available voters the quorum can tolerate, up to 4. */
    public static int spareOf(QuorumVerifier quorum, SortedSet<Long> available) {
        List<Long> voters = List.copyOf(available);
        int spare = 0;
        while (spare < Math.min(SPARE_MAX, voters.size())
                && survives(quorum, new TreeSet<>(available), voters, 0, spare + 1)) {
            spare++;
        }
        return spare;
    }

    /**
     * Returns whether a quorum remains after any {@code failures} of the voters from index {@code first} onwards fail.
     */
    private static boolean survives(
            QuorumVerifier quorum, SortedSet<Long> left, List<Long> voters, int first, int failures) {
        if (failures == 0) {
            return quorum.isQuorum(left::contains);
        }
        for (int i = first; i <= voters.size() - failures; i++) {
            left.remove(voters.get(i));
            boolean survived = survives(quorum, left, voters, i + 1, failures - 1);
            left.add(voters.get(i));
            if (!survived) {
                return false;
            }
        }
        return true;
    }
}
