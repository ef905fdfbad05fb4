package dev.baton.client.session;

import dev.baton.client.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the hosts for the next connection attempt and the backoff before it. An attempt races all hosts. The
 * first round over all hosts starts immediately; each further round starts after a backoff that doubles up to a limit.
 * Up to half of the backoff is subtracted at random, so that clients do not all reconnect at once.
 */
final class HostCursor {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private final ExponentialBackoff backoff;
    private final Map<HostPort, Long> passedOverUntilNanos = new LinkedHashMap<>();
    private List<HostPort> hosts;
    private long randomState;
    private int next;
    private int consecutiveFailures;
    private int backedOffRounds;

    HostCursor(SessionConfig config) {
        hosts = config.hosts();
        backoff = new ExponentialBackoff(
                Duration.ofNanos(config.backoffMinNanos()), Duration.ofNanos(config.backoffMaxNanos()));
        randomState = config.seed();
    }

    /** Returns the hosts of the next attempt, best first. */
    List<HostPort> candidates(long nowNanos) {
        passedOverUntilNanos.values().removeIf(until -> until <= nowNanos);
        List<HostPort> candidates = new ArrayList<>(hosts);
        Collections.rotate(candidates, -next);
        candidates.sort(Comparator.comparing(passedOverUntilNanos::containsKey));
        return List.copyOf(candidates);
    }

    /** Puts a silent host last for a while. A frozen process still accepts connections, so it would win the race. */
    void passOver(HostPort host, long untilNanos) {
        passedOverUntilNanos.put(host, untilNanos);
    }

    /**
     * Returns whether the client has tried all hosts an even number of times since the last reply. The client uses this
     * to alternate between two kinds of handshake from one round of attempts to the next.
     */
    boolean isEvenRound() {
        return consecutiveFailures / hosts.size() % 2 == 0;
    }

    List<HostPort> all() {
        return hosts;
    }

    int size() {
        return hosts.size();
    }

    boolean contains(HostPort host) {
        return hosts.contains(host);
    }

    /** Records a connection to this host. The next attempt starts with the host after it. */
    void reached(HostPort host) {
        int index = hosts.indexOf(host);
        if (index >= 0) {
            next = (index + 1) % hosts.size();
        }
    }

    /** Makes the next attempt start with this host. */
    void prefer(HostPort host) {
        int index = hosts.indexOf(host);
        if (index >= 0) {
            next = index;
            passedOverUntilNanos.remove(host);
        }
    }

    /** Makes the next attempt start with a different host, chosen at random, if there is one. */
    void avoid(HostPort host) {
        next = (int) Long.remainderUnsigned(nextRandom(), hosts.size());
        if (hosts.get(next).equals(host)) {
            next = (next + 1) % hosts.size();
        }
    }

    /** Replaces the list of hosts. */
    void update(List<HostPort> newHosts) {
        hosts = List.copyOf(newHosts);
        next = 0;
        consecutiveFailures = 0;
        backedOffRounds = 0;
    }

    /** Records that all hosts of an attempt have failed. */
    void failed(int count) {
        next = (next + 1) % hosts.size();
        consecutiveFailures += count;
    }

    /** Records a failure on a host that had accepted the connection. */
    void failedAfterReached() {
        consecutiveFailures++;
    }

    /** Resets the backoff and starts a new round of attempts over all hosts. */
    void resetBackoff() {
        consecutiveFailures = 0;
        backedOffRounds = 0;
    }

    /**
     * Returns the backoff before the next attempt, which is zero until every host has been tried in the current round.
     */
    long backoffNanos() {
        int rounds = consecutiveFailures / hosts.size();
        if (rounds <= backedOffRounds) {
            return 0;
        }
        backedOffRounds = rounds;
        return backoff.pauseNanos(rounds, this::randomBelow);
    }

    /** Returns a random number from 0 (inclusive) to the limit (exclusive). */
    long randomBelow(long limit) {
        return Long.remainderUnsigned(nextRandom(), limit);
    }

    /** Returns the next pseudorandom number, using the SplitMix64 algorithm. */
    private long nextRandom() {
        randomState += GOLDEN;
        long z = randomState;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
