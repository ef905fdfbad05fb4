package dev.baton.server.zab.broadcast;

import dev.baton.server.quorum.QuorumVerifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Confirms that this member was still the leader after a {@code sync} arrived. In each round, the leader sends a PING
 * to every serving learner. A learner answers pings in order, and only while it follows this leader, so a reply to a
 * ping sent after the request proves that the learner had not moved on to a newer leader. Given such replies from a
 * quorum, no other leader can have committed anything.
 *
 * <p>Only one round runs at a time. Requests that arrive during a round share the next one, and are confirmed in
 * arrival order.
 *
 * @param <R> the request type, which is opaque to this class
 */
public final class PingRounds<R> {
    /**
     * A request that a quorum has confirmed.
     *
     * @param zxid the zxid that the replying server must have applied before it replies
     */
    public record Confirmed<R>(R request, long zxid) {}

    private static final class Pings {
        private long sent;
        private long answered;
        private long wanted = Long.MAX_VALUE;
    }

    private final Supplier<QuorumVerifier> quorum;
    private final long self;
    private final SortedMap<Long, Pings> learners = new TreeMap<>();
    private final ArrayDeque<Confirmed<R>> waiting = new ArrayDeque<>();
    private final ArrayDeque<Confirmed<R>> running = new ArrayDeque<>();

    /** @param quorum supplies the current quorum */
    public PingRounds(Supplier<QuorumVerifier> quorum, long self) {
        this.quorum = quorum;
        this.self = self;
    }

    /** Returns the number of requests that are not confirmed yet. */
    public int pendingCount() {
        return waiting.size() + running.size();
    }

    /**
     * Adds a learner that has started serving, and restarts the current round to include it. Without this learner there
     * might be no quorum, and the round would never finish.
     */
    public void onLearner(long sid) {
        learners.put(sid, new Pings());
        beginAgain();
    }

    /** Removes a disconnected learner, and restarts the current round because it may have counted that learner. */
    public void onGone(long sid) {
        if (learners.remove(sid) != null) {
            beginAgain();
        }
    }

    private void beginAgain() {
        while (!running.isEmpty()) {
            waiting.addFirst(running.removeLast());
        }
    }

    /** Records that a ping was sent. The leader must call this for every ping, whatever its purpose. */
    public void onPingSent(long sid) {
        Objects.requireNonNull(learners.get(sid)).sent++;
    }

    /**
     * Handles the reply to a ping.
     *
     * @return false if no ping to this learner was outstanding
     */
    public boolean onPong(long sid) {
        Pings pings = learners.get(sid);
        if (pings == null || pings.answered == pings.sent) {
            return false;
        }
        pings.answered++;
        return true;
    }

    /** Adds a request. A round that begins after this call will confirm it. */
    public void ask(R request, long zxid) {
        waiting.add(new Confirmed<>(request, zxid));
    }

    /** Returns whether a round should begin now. The leader then pings every learner, and calls {@link #begin()}. */
    public boolean wantsRound() {
        return running.isEmpty() && !waiting.isEmpty();
    }

    /** Begins a round, after the leader has sent its pings. */
    public void begin() {
        running.addAll(waiting);
        waiting.clear();
        for (Pings pings : learners.values()) {
            // Only the reply to the ping just sent counts. Earlier pings may predate the requests.
            pings.wanted = pings.sent;
        }
    }

    /**
     * Returns the requests of the current round if a quorum has confirmed it, and an empty list otherwise. Each request
     * is returned only once.
     */
    public List<Confirmed<R>> takeConfirmed() {
        if (running.isEmpty() || !quorum.get().isQuorum(this::confirms)) {
            return List.of();
        }
        List<Confirmed<R>> confirmed = new ArrayList<>(running);
        running.clear();
        return confirmed;
    }

    private boolean confirms(long sid) {
        Pings pings = learners.get(sid);
        return sid == self || pings != null && pings.answered >= pings.wanted;
    }
}
