package dev.baton.cli.ensemble;

import dev.baton.cli.ExitCode;
import dev.baton.server.health.MemberHealth;
import dev.baton.server.health.Presence;
import dev.baton.server.health.Verdict;
import dev.baton.server.health.Verdict.Level;
import dev.baton.server.quorum.MajorityQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The health of a probed ensemble, for {@code status}, {@code doctor} and {@code console}. It is the verdict of
 * the member that was asked, or else the same {@link Verdict} applied to the responses to {@code srvr}.
 *
 * @param exitCode the exit code of {@code baton status}
 */
public record Health(Verdict verdict, int exitCode) {
    private static final String ADD_MISSING = " If a member is missing here, add it to --connect.";

    /** Returns the most important finding. */
    public String sentence() {
        return verdict.sentence();
    }

    /** Returns the findings about the conditions that the members report. They are also part of the verdict. */
    public static List<Verdict.Finding> conditionsOf(EnsembleState ensemble) {
        Verdict reported = ensemble.verdict();
        // A standalone server does not know itself by our address.
        return reported != null && ensemble.namedMembers().isEmpty()
                ? reported.findings().stream()
                        .filter(finding -> finding.condition() != null)
                        .toList()
                : Verdict.ofConditions(membersOf(ensemble));
    }

    /** Assesses the ensemble's health from the result of a probe. */
    public static Health of(EnsembleState ensemble) {
        List<MemberHealth> members = membersOf(ensemble);
        Verdict verdict = ensemble.verdict() == null ? verdictOf(ensemble, members) : ensemble.verdict();
        Verdict.Finding access = accessOf(ensemble);
        if (access != null) {
            verdict = verdict.with(access);
        }
        return new Health(verdict, exitCodeOf(ensemble, members, verdict));
    }

    /** Checks from the worst outcome to the best, so that a further problem never improves the result. */
    private static int exitCodeOf(EnsembleState ensemble, List<MemberHealth> members, Verdict verdict) {
        if (!ensemble.isReachable()) {
            return ExitCode.NOT_CONNECTED;
        }
        List<MemberState> serving = select(ensemble.members(), MemberState::isServing);
        if (verdict.level() == Level.ERROR || serving.isEmpty()) {
            return ExitCode.FAILED;
        }
        // A monitoring script must not mistake an unknown state for a healthy one.
        boolean isComplete = (!ensemble.namedMembers().isEmpty()
                        || serving.get(0).isStandalone())
                && allVotersAreAvailable(members)
                && serving.stream().allMatch(state -> state.isObserver() || ensemble.silentPortOf(state) == null);
        return isComplete ? ExitCode.OK : ExitCode.VOTER_MISSING;
    }

    private static boolean allVotersAreAvailable(List<MemberHealth> members) {
        return members.stream().allMatch(member -> !member.voter() || member.isAvailable());
    }

    /** Returns the finding that client ports are out of reach, which the members cannot know, or null if none is. */
    private static Verdict.@Nullable Finding accessOf(EnsembleState ensemble) {
        List<MemberState> ports = ensemble.clientPorts();
        List<MemberState> silent = ensemble.members().stream()
                .flatMap(state -> Stream.ofNullable(ensemble.silentPortOf(state)))
                .distinct()
                .toList();
        if (silent.isEmpty() && !ensemble.isReachable()) {
            // These belong to a load balancer or a tunnel. The verdict covers the addresses of the members.
            silent = select(ports, port -> ensemble.members().stream().noneMatch(state -> state.isAt(port.address())));
        }
        boolean anyAccepts = ports.stream().anyMatch(port -> port.isServing() && !port.refusesClients());
        if (!anyAccepts && ports.stream().anyMatch(MemberState::refusesClients)) {
            // A leader with leaderServes=no proves that there is a quorum, but is of no use to clients.
            silent = select(ports, port -> !port.isAnswering());
        }
        if (silent.isEmpty()) {
            return null;
        }
        return anyAccepts
                ? new Verdict.Finding(Level.WARNING, "This machine cannot connect to " + addresses(silent) + ".", "")
                : new Verdict.Finding(
                        Level.ERROR,
                        "Clients on this machine cannot connect to any server in the connect string.",
                        "Check the client ports, their TLS settings and the firewall.");
    }

    /** Returns the verdict if no member has given one. */
    private static Verdict verdictOf(EnsembleState ensemble, List<MemberHealth> members) {
        List<MemberState> states = ensemble.members();
        if (states.stream().noneMatch(MemberState::isAnswering)) {
            return stating(Level.ERROR, "No server is reachable.", members);
        }
        if (states.stream().allMatch(MemberState::isCatchingUp)) {
            // These servers have a leader, so this is not a lost quorum, although their clients cannot write yet.
            return stating(Level.WARNING, states.get(0).address() + " " + Diagnosis.CATCHING_UP + ADD_MISSING, members);
        }
        String fault = faultOf(ensemble);
        if (fault != null) {
            return stating(Level.ERROR, fault, members);
        }
        if (members.size() == 1 && states.get(0).isStandalone()) {
            return Verdict.ofStandalone(members.get(0));
        }
        if (ensemble.namedMembers().isEmpty()) {
            return stating(
                    allVotersAreAvailable(members) ? Level.UNKNOWN : Level.WARNING,
                    "Clients can write, but the member list could not be read. Pass"
                            + " credentials with --auth, or the address of an admin port with --admin.",
                    members);
        }
        QuorumVerifier quorum = quorumOf(ensemble);
        if (!quorum.isQuorum(id -> members.stream()
                .anyMatch(member ->
                        member.id() == id && (member.isAvailable() || member.presence() == Presence.UNKNOWN)))) {
            // The reachable voters are not a quorum, yet some server has a quorum. So the other voters must be up, and
            // only this machine cannot reach them.
            String sentence = "Clients can write, but too few voters for a quorum are reachable from this machine.";
            return stating(Level.WARNING, sentence, members);
        }
        return Verdict.of(members, quorum);
    }

    private static Verdict stating(Level level, String sentence, List<MemberHealth> members) {
        return Verdict.startingWith(new Verdict.Finding(level, sentence, ""), members);
    }

    /** Returns why clients cannot write, or cannot rely on their writes, or null if they can. */
    public static @Nullable String faultOf(EnsembleState ensemble) {
        List<MemberState> serving = select(ensemble.members(), MemberState::isServing);
        boolean isPartial = ensemble.namedMembers().isEmpty()
                || ensemble.members().size() < ensemble.namedMembers().size();
        if (serving.isEmpty()) {
            return isPartial
                    ? "No quorum: clients of these servers cannot write." + ADD_MISSING
                    : "No quorum: clients cannot write.";
        }
        List<MemberState> separate = select(serving, state -> state.isSeparate(ensemble.members()));
        if (!separate.isEmpty()) {
            return separate.get(0).address() + " " + Diagnosis.SEPARATE;
        }
        List<MemberState> blocked = select(serving, state -> state.isBlocked() || state.isOutOfContact());
        // Report a fault if any server fails to create sessions, or if all servers have lost contact with the other
        // members. A single follower that has lost contact merely counts as missing, which is also how its leader
        // reports it.
        if (blocked.size() == serving.size() || blocked.stream().anyMatch(MemberState::isBlocked)) {
            return "Clients" + (blocked.size() == serving.size() ? "" : " of " + addresses(blocked))
                    + " cannot write, or their writes are very slow." + (isPartial ? ADD_MISSING : "");
        }
        // Two leaders mean that the ensemble has split. A deposed leader that has not noticed yet does not count: it
        // either fails to create sessions, which is handled above, or is out of contact.
        List<MemberState> leaders = select(serving, state -> state.isLeader() && !state.isOutOfContact());
        if (leaders.size() > 1) {
            return addresses(leaders) + " each lead a separate ensemble, so their data is diverging."
                    + " Check the connect string. If it is right, stop the members whose data you do not want.";
        }
        return null;
    }

    /**
     * Returns the health of each listed member. If no server was matched to a member, a remaining server with an
     * unknown ID stands in for it, and is shown under its address. If there is no such server, the member's state is
     * unknown.
     */
    private static List<MemberHealth> membersOf(EnsembleState ensemble) {
        List<MemberHealth> members = new ArrayList<>();
        List<MemberState> unnamed = new ArrayList<>(select(ensemble.members(), state -> state.member() == null));
        unnamed.sort(Comparator.comparing(state -> !state.isServing()));
        if (ensemble.namedMembers().isEmpty()) {
            // Without a member list, count every server that is not an observer as a voter.
            unnamed.forEach(state -> members.add(healthOf(state, state.id(), !state.isObserver())));
        }
        List<Member> votersFirst = new ArrayList<>(ensemble.namedMembers());
        votersFirst.sort(Comparator.comparing(member -> !member.voter()));
        for (Member member : votersFirst) {
            MemberState state = Stream.concat(
                            ensemble.members().stream().filter(one -> one.id() == member.id()),
                            unnamed.stream().filter(one -> !one.isServing() || one.isObserver() != member.voter()))
                    .findFirst()
                    .orElse(null);
            if (state != null) {
                unnamed.remove(state);
                members.add(healthOf(state, member.id(), member.voter()));
            } else {
                String name = Long.toString(member.id());
                String problem = "its client address is unknown; add it to --connect";
                members.add(new MemberHealth(member.id(), name, member.voter(), Presence.UNKNOWN, null, problem));
            }
        }
        return members;
    }

    private static MemberHealth healthOf(MemberState state, long id, boolean voter) {
        if (state.isCatchingUp()) {
            return new MemberHealth(id, state.name(), voter, Presence.JOINING, state.conditions(), "synchronizing");
        }
        String problem = !state.isServing()
                ? state.reasonForAbsence()
                : state.isOutOfContact()
                        ? "it has lost contact with the others"
                        : Objects.toString(state.problem(), state.networkProblem());
        return new MemberHealth(
                id,
                state.name(),
                voter,
                state.isServing() ? Presence.SERVING : Presence.MISSING,
                state.conditions(),
                problem);
    }

    private static QuorumVerifier quorumOf(EnsembleState ensemble) {
        QuorumVerifier groups = ensemble.groups();
        if (groups != null) {
            return groups;
        }
        SortedSet<Long> voters = ensemble.namedMembers().stream()
                .filter(Member::voter)
                .map(Member::id)
                .collect(Collectors.toCollection(TreeSet::new));
        return new MajorityQuorum(voters);
    }

    private static List<MemberState> select(List<MemberState> states, Predicate<MemberState> test) {
        return states.stream().filter(test).toList();
    }

    private static String addresses(List<MemberState> states) {
        return states.stream().map(state -> state.address().toString()).collect(Collectors.joining(" and "));
    }
}
