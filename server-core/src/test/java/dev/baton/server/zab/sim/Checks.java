package dev.baton.server.zab.sim;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.ZabOutput;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that must hold after every step. The checks record the one committed history as the leaders commit it. No
 * member may ever have another one, and no entry in it may get lost.
 */
final class Checks {
    private final SimWorld world;
    private final List<LogEntry> decided = new ArrayList<>();
    private final Map<Long, Long> leaderOfEpoch = new HashMap<>();
    private final Map<Long, Integer> compared = new HashMap<>();
    private final Map<Long, Long> committedOf = new HashMap<>();
    private final Map<Integer, Integer> askedAt = new HashMap<>();
    private int synced;
    private long newestEpoch;

    Checks(SimWorld world) {
        this.world = world;
    }

    static void that(boolean holds, String text, Object... args) {
        if (!holds) {
            throw new AssertionError(String.format(text, args));
        }
    }

    int decidedCount() {
        return decided.size();
    }

    int syncedCount() {
        return synced;
    }

    int epochs() {
        return leaderOfEpoch.size();
    }

    void onCrash(SimMember member) {
        compared.remove(member.id());
        committedOf.remove(member.id());
    }

    /**
     * Checks that each epoch has only one leader, and that the leader has all committed entries. A slow leader may
     * learn late that a quorum has its history. If a later epoch has begun meanwhile, its history must be a prefix of
     * the committed one.
     */
    void onRole(SimMember member, ZabOutput.RoleChanged role) {
        if (role.phase() != ZabPhase.BROADCAST) {
            return;
        }
        if (role.role() == PeerState.LEADING) {
            Long other = leaderOfEpoch.put(role.epoch(), member.id());
            that(other == null, "epoch %s led by %s and then by %s", role.epoch(), other, member.id());
            boolean outdated = role.epoch() < newestEpoch;
            newestEpoch = Math.max(newestEpoch, role.epoch());
            comparePrefix(member.log(), 0, outdated ? member.log().size() : decided.size(), "leader's history");
            extend(member, member.log().size());
        }
    }

    /**
     * Checks that a member applies entries in order, once, and only after their commit. A new leader may apply its
     * whole history earlier, because learners need its tree.
     */
    void onApplied(SimMember member, LogEntry entry) {
        int index = member.tree().size() - 1;
        ZabOutput.RoleChanged role = member.role();
        if (role != null && role.role() == PeerState.LEADING && role.phase() == ZabPhase.SYNCHRONIZATION) {
            that(
                    has(member.disk().durable(), index, entry),
                    "%s applies %s, which is not in its history",
                    member,
                    entry);
            return;
        }
        that(index < decided.size(), "%s applies %s, which no quorum has committed", member, entry);
        that(
                Objects.equals(decided.get(index), entry),
                "%s applies %s where %s was decided",
                member,
                entry,
                decided.get(index));
    }

    /** Records the new commits of a leader before its outputs reach other members. */
    void beforeOrders(SimMember member) {
        ZabOutput.RoleChanged role = member.role();
        if (role != null && role.role() == PeerState.LEADING && role.phase() == ZabPhase.BROADCAST) {
            long committed = member.zab().committedZxid();
            int size = decided.size();
            while (size < member.log().size() && member.log().get(size).zxid() <= committed) {
                size++;
            }
            extend(member, size);
        }
    }

    void afterStep(SimMember member) {
        long committed = member.zab().committedZxid();
        if (committed == committedOf.getOrDefault(member.id(), Long.MIN_VALUE)) {
            return;
        }
        committedOf.put(member.id(), committed);
        int from = compared.getOrDefault(member.id(), 0);
        int to = from;
        while (to < member.log().size() && member.log().get(to).zxid() <= committed) {
            to++;
        }
        comparePrefix(member.log(), from, to, "committed prefix of " + member.id());
        compared.put(member.id(), to);
    }

    private void comparePrefix(List<LogEntry> log, int from, int to, String whose) {
        that(log.size() >= to, "%s ends at %s, but %s were decided", whose, log.size(), to);
        that(to <= decided.size(), "%s claims %s decided of %s", whose, to, decided.size());
        for (int i = from; i < to; i++) {
            that(
                    log.get(i).equals(decided.get(i)),
                    "%s has %s at %s, where %s was decided",
                    whose,
                    log.get(i),
                    i,
                    decided.get(i));
        }
    }

    /** Records new commits of a leader. The zxids must have no gaps, and a quorum must have all entries on disk. */
    private void extend(SimMember leader, int size) {
        if (size <= decided.size()) {
            return;
        }
        for (int i = decided.size(); i < size; i++) {
            LogEntry entry = leader.log().get(i);
            long last = i == 0 ? 0 : decided.get(i - 1).zxid();
            that(Zxid.follows(entry.zxid(), last), "%s decided after %s", entry, Zxid.format(last));
            decided.add(entry);
        }
        LogEntry last = decided.get(size - 1);
        that(
                QuorumVerifier.of(world.membership())
                        .isQuorum(sid -> has(world.member(sid).disk().durable(), size - 1, last)),
                "%s is decided, but no quorum has it on disk",
                last);
    }

    private static boolean has(List<LogEntry> durable, int index, LogEntry entry) {
        return durable.size() > index && durable.get(index).equals(entry);
    }

    /** Records a {@code sync} of a client. */
    void onAsked(int question) {
        askedAt.put(question, decided.size());
    }

    /**
     * Checks the reply to a {@code sync}. The member must have applied everything that was committed before the
     * request.
     */
    void onSynced(SimMember member, PeerMessage.Request request) {
        int wanted = askedAt.remove(request.cxid());
        synced++;
        that(
                member.tree().size() >= wanted,
                "%s answers a sync at %s of %s decided before it was asked",
                member,
                member.tree().size(),
                wanted);
    }
}
