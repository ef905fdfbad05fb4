package dev.baton.server.monitoring;

import dev.baton.server.stats.Summary;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.wire.SideMessage;
import dev.baton.server.zab.wire.SideMessage.Sample;
import dev.baton.server.zab.wire.SideMessage.StateChange;
import dev.baton.server.zab.wire.SideMessage.StateChange.State;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The recent history of all members, for operators: one sample every 10 seconds for the last 30 minutes, and the latest
 * state changes. Memory use per member is fixed.
 *
 * <p>Each member forwards new entries on its other quorum connections. These form a tree rooted at the leader, so each
 * entry reaches each member once. A new connection receives the older entries with its first ping, after the failover
 * has completed, which is also how a restarted member gets its own history back. That history
 * does not say when a member died, so each member also records the periods that it did not see for itself.
 */
public final class Trends {
    /** The sampling interval. All members take their samples when the wall clock reaches a multiple of it. */
    public static final long INTERVAL_MILLIS = 10_000;

    /** The number of samples kept per member. */
    public static final int SAMPLE_COUNT = 180;

    /** The shortest time without a turn of the event loop that can count as a pause. */
    public static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private static final int CHANGES_MAX = 64;

    /** How early the timer may fire, relative to a scheduled sampling time, and still take the sample for that time. */
    private static final long EARLY_MILLIS_MAX = 500;

    /**
     * How far in the future a received timestamp may be. Entries from a member whose clock runs further ahead would
     * displace correct ones.
     */
    private static final long AHEAD_MILLIS_MAX = 60_000;

    /**
     * One member's samples and state changes, oldest first.
     *
     * @param unseen the time before this server started, followed by its pauses. Empty for the other members
     */
    public record Member(long id, List<Sample> samples, List<StateChange> changes, List<Period> unseen) {
        /** Creates the entry of another member. */
        public Member(long id, List<Sample> samples, List<StateChange> changes) {
            this(id, samples, changes, List.of());
        }
    }

    /** A period of wall clock time, in milliseconds since the Unix epoch. */
    public record Period(long fromMillis, long toMillis) {}

    /** The samples and state changes recorded for one member. */
    private static final class Entries {
        private final @Nullable Sample[] ring = new Sample[SAMPLE_COUNT];
        private final NavigableMap<Long, StateChange> changes = new TreeMap<>();
    }

    private final MonitoredServer server;
    private final ServerCounters counters;
    private final long self;
    private final SortedMap<Long, Entries> members = new TreeMap<>();

    /** The peers that have been sent the existing history on their current connection. */
    private final SortedSet<Long> informed = new TreeSet<>();

    private final Deque<Period> unseen = new ArrayDeque<>();

    /** When this member started, or resumed after its last pause. */
    private long awakeNanos;

    private @Nullable State state;
    private long stateMillis;
    private @Nullable Sample last;
    private long sampledNanos;

    Trends(MonitoredServer server, ServerCounters counters) {
        this.server = server;
        this.counters = counters;
        this.self = server.zabConfig().self();
    }

    /** Returns the time from a given wall clock time until the next sample is due. */
    public static long millisUntilSample(long wallMillis) {
        return sampleTime(wallMillis) + INTERVAL_MILLIS - wallMillis;
    }

    private static long sampleTime(long wallMillis) {
        return Math.floorDiv(wallMillis + EARLY_MILLIS_MAX, INTERVAL_MILLIS) * INTERVAL_MILLIS;
    }

    // ---- entries of this member ----

    void start() {
        sampledNanos = server.nowNanos();
        awakeNanos = server.nowNanos();
        unseen.add(new Period(0, server.wallMillis()));
    }

    /** Records that this member has not run for some time, which has just ended. */
    public void paused(long nanos) {
        awakeNanos = server.nowNanos();
        unseen.add(new Period(server.wallMillis() - TimeUnit.NANOSECONDS.toMillis(nanos), server.wallMillis()));
        if (unseen.size() > CHANGES_MAX) {
            // Dropping the oldest pause would claim that this member saw that time.
            unseen.removeFirst();
            unseen.addFirst(new Period(0, unseen.removeFirst().toMillis()));
        }
    }

    /** Records the sample for the interval that has just ended. */
    void sample(long syncMicros, SideMessage.Resources resources) {
        Summary reads = counters.sampledReadMicros.view();
        Summary writes = counters.sampledWriteMicros.view();
        counters.sampledReadMicros.reset();
        counters.sampledWriteMicros.reset();
        long millis = TimeUnit.NANOSECONDS.toMillis(server.nowNanos() - sampledNanos);
        sampledNanos = server.nowNanos();
        SortedMap<Long, Long> lags = new TreeMap<>();
        server.zabStatus().learners().forEach(learner -> lags.put(learner.id(), learner.lagCount()));
        lags.keySet().removeIf(learner -> !isMember(learner));
        Sample sample = new Sample(
                self,
                sampleTime(server.wallMillis()),
                Math.round((reads.count() + writes.count()) * (double) INTERVAL_MILLIS / Math.max(1, millis)),
                reads.count() == 0 ? Sample.NONE : reads.p99(),
                writes.count() == 0 ? Sample.NONE : writes.p99(),
                syncMicros,
                server.connectionCount(),
                resources,
                lags);
        last = sample;
        members.keySet().removeIf(member -> !isMember(member));
        if (add(sample)) {
            pass(sample, self);
        }
    }

    /**
     * Records this member's new role. A role change replaces all of its quorum connections, so the new peers must be
     * sent the history again.
     */
    void roleChanged(RoleChange role) {
        State next = switch (role.phase()) {
            case ELECTION -> State.ELECTION;
            case DISCOVERY, SYNCHRONIZATION -> State.SYNCHRONIZATION;
            case BROADCAST -> role.role() == PeerState.LEADING ? State.LEADING : State.FOLLOWING;
        };
        informed.clear();
        if (next != state) {
            state = next;
            stateMillis = server.wallMillis();
            add(new StateChange(self, server.wallMillis(), next, role.leader()));
        }
    }

    /**
     * Records that this member has lost or regained contact with another one. Only a leader tells the others, because a
     * learner that loses its leader may itself be the cause.
     */
    void observed(long member, State observed, long agoNanos) {
        // Silence during this member's own pause says nothing about the other one.
        long silentNanos = Math.min(agoNanos, server.nowNanos() - awakeNanos);
        long since = server.wallMillis() - TimeUnit.NANOSECONDS.toMillis(silentNanos);
        StateChange change = new StateChange(member, since, observed, RoleChange.NO_LEADER);
        if (add(change) && server.mode().isLeading()) {
            pass(change, member);
        }
    }

    // ---- exchange ----

    /** Sends the existing history to a peer, once per connection. */
    void inform(long peer) {
        if (informed.contains(peer) || !server.hasRoomForSideMessage(peer)) {
            return;
        }
        informed.add(peer);
        for (Member member : view()) {
            member.changes().stream()
                    .filter(change -> isReliableFor(peer, change))
                    .forEach(change -> server.offer(peer, change));
            member.samples().forEach(sample -> server.offer(peer, sample));
        }
    }

    /**
     * Returns whether a past change is passed on. LOST and RETURNED are only those of the current leader: a former one
     * may have reported the other members as lost only because it was itself cut off by a partition.
     */
    private boolean isReliableFor(long peer, StateChange change) {
        if (change.state() != State.LOST && change.state() != State.RETURNED) {
            return true;
        }
        return state == State.LEADING && change.wallMillis() >= stateMillis && change.member() != peer;
    }

    /** Forgets a peer whose connection has closed, so that it is sent the history again when it reconnects. */
    void forget(long peer) {
        informed.remove(peer);
    }

    /** Stores and forwards a peer's sample or state change, unless it is already known. */
    void received(long from, SideMessage entry) {
        if (entry instanceof Sample sample ? add(sample) : add((StateChange) entry)) {
            pass(entry, from);
        }
    }

    private void pass(SideMessage entry, long except) {
        for (long peer : informed) {
            if (peer != except) {
                server.offer(peer, entry);
            }
        }
    }

    private boolean add(Sample sample) {
        boolean valid = isMember(sample.member())
                && isRecent(sample)
                && sample.wallMillis() % INTERVAL_MILLIS == 0
                && sample.lags().size() <= server.ensembleConfig().members().size();
        if (!valid) {
            return false;
        }
        Entries entries = entriesOf(sample.member());
        int place = Math.floorMod(sample.wallMillis() / INTERVAL_MILLIS, SAMPLE_COUNT);
        Sample old = entries.ring[place];
        if (old != null && isRecent(old) && old.wallMillis() >= sample.wallMillis()) {
            return false;
        }
        entries.ring[place] = sample;
        return true;
    }

    private boolean add(StateChange change) {
        if (!isMember(change.member()) || change.wallMillis() > server.wallMillis() + AHEAD_MILLIS_MAX) {
            return false;
        }
        NavigableMap<Long, StateChange> changes = entriesOf(change.member()).changes;
        // If two changes fall in the same millisecond, the later one wins.
        boolean known = change.equals(changes.put(change.wallMillis(), change));
        if (changes.size() > CHANGES_MAX) {
            changes.pollFirstEntry();
        }
        return !known && changes.containsKey(change.wallMillis());
    }

    private Entries entriesOf(long member) {
        return members.computeIfAbsent(member, id -> new Entries());
    }

    private boolean isMember(long id) {
        return id == self || server.ensembleConfig().members().containsKey(id);
    }

    private boolean isRecent(Sample sample) {
        return sample.wallMillis() > server.wallMillis() - SAMPLE_COUNT * INTERVAL_MILLIS
                && sample.wallMillis() <= server.wallMillis() + AHEAD_MILLIS_MAX;
    }

    // ---- queries ----

    /** Returns the last sample of this member, or null before the first one. */
    public @Nullable Sample last() {
        return last;
    }

    /** Returns the members that have samples or state changes, ordered by server ID. */
    public List<Member> view() {
        List<Member> all = new ArrayList<>();
        members.forEach((id, entries) -> {
            List<Sample> samples = new ArrayList<>();
            for (Sample sample : entries.ring) {
                if (sample != null && isRecent(sample)) {
                    samples.add(sample);
                }
            }
            samples.sort(Comparator.comparingLong(Sample::wallMillis));
            List<StateChange> changes = List.copyOf(entries.changes.values());
            all.add(
                    id == self
                            ? new Member(id, samples, changes, List.copyOf(unseen))
                            : new Member(id, samples, changes));
        });
        return all;
    }
}
