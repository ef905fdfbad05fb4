package dev.baton.cli.ensemble;

import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.server.health.MemberHealth;
import dev.baton.server.health.Presence;
import dev.baton.server.health.Verdict;
import dev.baton.server.health.Verdict.Level;
import dev.baton.server.quorum.MajorityQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The health of a probed ensemble, for {@code status}, {@code doctor} and {@code console}. This class detects the faults
 * that are only visible from outside, such as two leaders. Otherwise it uses the same {@link Verdict} as the servers.
 *
 * @param exitCode the exit code of {@code baton status}
 */
public record Health(Verdict verdict, int exitCode) {
    private static final String ADD_MISSING = " If a member is missing here, add it to --connect.";

    /** The placeholder ID for a server that is not in the member list. */
    private static final long NO_ID = -1;

    /** Returns the most important finding. */
    public String sentence() {
        return verdict.sentence();
    }

    /** Returns the findings about the conditions that the members report. They are also part of the verdict. */
    public static List<Verdict.Finding> conditionsOf(EnsembleState ensemble) {
        return Verdict.ofConditions(membersOf(ensemble));
    }

    /** Assesses the ensemble's health from the result of a probe. */
    public static Health of(EnsembleState ensemble) {
        List<MemberState> states = ensemble.members();
        List<MemberHealth> members = membersOf(ensemble);
        if (states.stream().noneMatch(MemberState::isAnswering)) {
            return stating(Level.ERROR, "No server is reachable.", members, ExitCode.NOT_CONNECTED);
        }
        if (states.stream().allMatch(MemberState::isCatchingUp)) {
            // These servers have a leader, so this is not a lost quorum, although their clients cannot write yet.
            String sentence = states.get(0).address() + " " + MemberState.CATCHING_UP + ADD_MISSING;
            return stating(Level.WARNING, sentence, members, ExitCode.FAILED);
        }
        String fault = faultOf(ensemble);
        if (fault != null) {
            return stating(Level.ERROR, fault, members, ExitCode.FAILED);
        }
        if (states.size() == 1 && states.get(0).isStandalone()) {
            MemberState server = states.get(0);
            return new Health(
                    Verdict.ofStandalone(
                            healthOf(server, NO_ID, server.address().toString(), true)),
                    ExitCode.OK);
        }
        if (ensemble.namedMembers().isEmpty()) {
            boolean voterMissing = members.stream().anyMatch(member -> member.voter() && !member.isAvailable());
            return stating(
                    voterMissing ? Level.WARNING : Level.UNKNOWN,
                    "Clients can write, but the member list could not be read. Pass"
                            + " credentials with --auth, or the address of an admin port with --admin.",
                    members,
                    ExitCode.VOTER_MISSING);
        }
        List<MemberState> outOfReach = select(states, MemberState::isServingOutOfReach);
        // A monitoring script must not mistake an unknown state for a healthy one.
        boolean isComplete = members.stream().allMatch(member -> !member.voter() || member.isAvailable())
                && outOfReach.stream().allMatch(Health::isObserver);
        int exitCode = isComplete ? ExitCode.OK : ExitCode.VOTER_MISSING;
        QuorumVerifier quorum = quorumOf(ensemble);
        if (!quorum.isQuorum(id -> members.stream()
                .anyMatch(member ->
                        member.id() == id && (member.isAvailable() || member.presence() == Presence.UNKNOWN)))) {
            // The reachable voters are not a quorum, yet some server has a quorum. So the other voters must be up, and
            // only this machine cannot reach them.
            return stating(
                    Level.WARNING,
                    "Clients can write, but only " + ensemble.servingVoters() + " of " + ensemble.voters()
                            + " voters are reachable from this machine.",
                    members,
                    exitCode);
        }
        List<Verdict.Finding> observed =
                outOfReach.stream().map(Health::findingOfOutOfReach).toList();
        return withExitCode(Verdict.of(members, quorum, observed), exitCode);
    }

    private static Verdict.Finding findingOfOutOfReach(MemberState state) {
        return new Verdict.Finding(
                Level.WARNING,
                "Member " + MemberMatch.number(state) + " is serving, but is unreachable from this machine.",
                "Clients here cannot connect to " + state.address() + ".");
    }

    private static Health stating(Level level, String sentence, List<MemberHealth> members, int exitCode) {
        return withExitCode(Verdict.startingWith(new Verdict.Finding(level, sentence, ""), members), exitCode);
    }

    private static Health withExitCode(Verdict verdict, int exitCode) {
        boolean failed = verdict.level() == Level.ERROR && exitCode != ExitCode.NOT_CONNECTED;
        return new Health(verdict, failed ? ExitCode.FAILED : exitCode);
    }

    /** Returns why clients cannot write, or cannot rely on their writes, or null if they can. */
    private static @Nullable String faultOf(EnsembleState ensemble) {
        List<MemberState> serving = select(ensemble.members(), MemberState::isServing);
        boolean isPartial = ensemble.namedMembers().isEmpty() || ensemble.votersWithoutAddress() > 0;
        if (serving.isEmpty()) {
            return isPartial
                    ? "No quorum: clients of these servers cannot write." + ADD_MISSING
                    : "No quorum: clients cannot write.";
        }
        Optional<MemberState> separate = serving.stream()
                .filter(state -> state.isSeparate(ensemble.members()))
                .findFirst();
        if (separate.isPresent()) {
            return separate.get().address() + " " + MemberState.SEPARATE;
        }
        List<MemberState> blocked = select(serving, state -> state.isBlocked() || state.isOutOfContact());
        // Report a fault if any server fails to create sessions, or if all servers have lost contact with the other
        // members. A single follower that has lost contact merely counts as missing, which is also how its leader
        // reports it.
        if (blocked.size() == serving.size() || blocked.stream().anyMatch(MemberState::isBlocked)) {
            return "Clients" + (blocked.size() == serving.size() ? "" : " of " + addresses(blocked))
                    + " cannot write, or their writes are very slow." + (isPartial ? ADD_MISSING : "");
        }
        // Check for servers of an unrelated ensemble before reporting two leaders. In that case usually only the
        // connect string is wrong, and the operator should not be told to stop anything.
        List<ServerAddress> foreign = ensemble.foreignServers();
        if (!foreign.isEmpty()) {
            return foreign.get(0) + " " + MemberState.FOREIGN;
        }
        // Two leaders mean that the ensemble has split. A deposed leader that has not noticed yet does not count: it
        // either fails to create sessions, which is handled above, or is out of contact.
        List<MemberState> leaders = select(serving, state -> state.isLeader() && !state.isOutOfContact());
        if (leaders.size() > 1) {
            return addresses(leaders) + " each lead a separate ensemble, so their data is diverging."
                    + " Stop the members of the ensemble that you do not want.";
        }
        return null;
    }

    /**
     * Returns the health of each listed member. If no server was matched to a member, a remaining server with an
     * unknown ID stands in for it, and is shown under its address. If there is no such server, the member's state is
     * unknown, except that a voter counts as serving if the leader reports that all voters are in sync.
     */
    private static List<MemberHealth> membersOf(EnsembleState ensemble) {
        List<MemberHealth> members = new ArrayList<>();
        List<MemberState> unnamed = new ArrayList<>(select(ensemble.members(), state -> state.member() == null));
        unnamed.sort(Comparator.comparing(state -> !state.isServing()));
        if (ensemble.namedMembers().isEmpty()) {
            // Without a member list, count every server that is not an observer as a voter.
            unnamed.forEach(
                    state -> members.add(healthOf(state, NO_ID, state.address().toString(), !isObserver(state))));
        }
        List<Member> votersFirst = new ArrayList<>(ensemble.namedMembers());
        votersFirst.sort(Comparator.comparing(member -> !member.voter()));
        for (Member member : votersFirst) {
            String name = Long.toString(member.id());
            Optional<MemberState> named = ensemble.members().stream()
                    .filter(state -> state.member() != null && state.member().id() == member.id())
                    .findFirst();
            Optional<MemberState> standIn = unnamed.stream()
                    .filter(state -> !state.isServing() || isObserver(state) != member.voter())
                    .findFirst();
            if (named.isPresent()) {
                members.add(healthOf(named.get(), member.id(), name, member.voter()));
            } else if (standIn.isPresent()) {
                MemberState state = standIn.get();
                unnamed.remove(state);
                members.add(healthOf(state, member.id(), state.address().toString(), member.voter()));
            } else if (member.voter() && areAllVotersSynced(ensemble)) {
                members.add(new MemberHealth(member.id(), name, true, Presence.SERVING, null, null));
            } else {
                String problem = "its client address is unknown; add it to --connect";
                members.add(new MemberHealth(member.id(), name, member.voter(), Presence.UNKNOWN, null, problem));
            }
        }
        return members;
    }

    /** Returns whether the leader reports that all other voters follow it. */
    private static boolean areAllVotersSynced(EnsembleState ensemble) {
        return select(ensemble.members(), MemberState::isLeader).stream().anyMatch(leader -> {
            Double synced = leader.metric("synced_followers");
            // Apache ZooKeeper also counts followers that are waiting to be added, which must not be mistaken for
            // voters.
            Double nonVoting = leader.metric("synced_non_voting_followers");
            return synced != null && nonVoting != null && synced - nonVoting >= ensemble.voters() - 1;
        });
    }

    private static MemberHealth healthOf(MemberState state, long id, String name, boolean voter) {
        if (state.isCatchingUp()) {
            return new MemberHealth(id, name, voter, Presence.JOINING, state.conditions(), "synchronizing");
        }
        String problem = !state.isServing()
                ? state.reasonForAbsence()
                : state.isOutOfContact()
                        ? "it has lost contact with the others"
                        : state.problem() == null ? state.networkProblem() : state.problem();
        return new MemberHealth(
                id, name, voter, state.isServing() ? Presence.SERVING : Presence.MISSING, state.conditions(), problem);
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

    private static boolean isObserver(MemberState state) {
        return "observer".equals(state.role());
    }

    private static List<MemberState> select(List<MemberState> states, Predicate<MemberState> test) {
        return states.stream().filter(test).toList();
    }

    private static String addresses(List<MemberState> states) {
        return states.stream().map(state -> state.address().toString()).collect(Collectors.joining(" and "));
    }
}
