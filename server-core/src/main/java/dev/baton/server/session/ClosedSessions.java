package dev.baton.server.session;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The IDs of the global sessions that were closed while this member was the leader. With local sessions enabled, a
 * session that the leader does not know could be either closed or local to a learner, and this class tells the two
 * cases apart.
 *
 * <p>A lagging learner may still answer pings in time, so there is no bound on how late it learns that a session was
 * closed. The IDs are therefore kept for as long as this member leads, up to a maximum number, beyond which the oldest
 * are evicted.
 */
public final class ClosedSessions {
    /** The maximum number of IDs to keep. That many take about 7 MB. */
    public static final int COUNT_MAX = 100_000;

    private final int countMax;
    private final Set<Long> ids = new LinkedHashSet<>();

    /** @param countMax the maximum number of IDs to keep */
    public ClosedSessions(int countMax) {
        this.countMax = countMax;
    }

    /** Adds a closed session. */
    public void add(long id) {
        ids.add(id);
        if (ids.size() > countMax) {
            ids.remove(ids.iterator().next());
        }
    }

    public boolean contains(long id) {
        return ids.contains(id);
    }

    /**
     * Forgets all closed sessions when this member stops leading. They are no longer needed, because under the next
     * leader every learner starts from a history in which these sessions are closed.
     */
    public void clear() {
        ids.clear();
    }
}
