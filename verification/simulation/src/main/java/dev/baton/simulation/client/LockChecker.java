package dev.baton.simulation.client;

import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks which client may believe that it holds the lock (rules G8 and G16). Also acts as the resource that the lock
 * guards, rejecting any fencing token older than the newest one it has seen.
 */
public final class LockChecker implements HistoryChecker.SessionListener {
    private final SimContext context;
    private final HistoryChecker historyChecker;
    private final boolean strict;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<LockProgram> programs = new ArrayList<>();
    private final Set<Long> expiredBehindMaster = new HashSet<>();
    private boolean apache;
    private long newestAdmitted;
    private long newestUsed;

    LockChecker(SimContext context, HistoryChecker historyChecker, boolean strict) {
        this.context = context;
        this.historyChecker = historyChecker;
        this.strict = strict;
    }

    /** Registers a client, whose session must not expire before its lease does. */
    public void know(SimClient client) {
        clients.add(client);
    }

    /**
     * Tolerates the one documented case in which a lease can be wrong: an Apache leader may expire a session too early
     * if its client is connected through an observer master.
     */
    void expectApache() {
        apache = true;
    }

    /** Returns whether this client's lease is guaranteed to be accurate. */
    public boolean isLeasePromised(SimClient client) {
        return strict && !expiredBehindMaster.contains(client.sessionId());
    }

    void enter(LockProgram program) {
        programs.removeIf(other -> other.client() == program.client());
        programs.add(program);
    }

    @Override
    public void closed(long sessionId, boolean expired, long zxid) {
        if (!expired) {
            return;
        }
        for (SimClient client : clients) {
            if (client.isUp() && client.sessionId() == sessionId) {
                if (apache && client.wasBehindObserverMaster()) {
                    expiredBehindMaster.add(sessionId);
                }
                ViolationError.unless(
                        !isLeasePromised(client) || client.safeUntilNanos() <= context.now(),
                        "G8",
                        "session %x was expired at zxid %x, %s ns before its lease ran out",
                        sessionId,
                        zxid,
                        client.safeUntilNanos() - context.now());
            }
        }
    }

    /**
     * Records that a participant has acquired the lock. If its znode still exists, no participant with a later fencing
     * token may have acquired the lock before it.
     */
    void admitted(LockProgram program, String path, long token) {
        context.reached(CoveragePoint.LOCK_ADMITTED);
        boolean there = historyChecker.tree().find(path) != null;
        ViolationError.unless(
                !there || token > newestAdmitted,
                "G16",
                "%s acquired the lock with fencing token %x after token %x was granted",
                program,
                token,
                newestAdmitted);
        newestAdmitted = Math.max(newestAdmitted, token);
        checkAlone(program);
    }

    /** Records that a holder uses the resource, right after verifying by its own clock that it holds the lock. */
    void use(LockProgram program, long token) {
        checkAlone(program);
        ViolationError.unless(
                !isLeasePromised(program.client()) || token >= newestUsed,
                "G16",
                "%s used the resource with fencing token %x after token %x was used",
                program,
                token,
                newestUsed);
        arrive(token);
    }

    private void checkAlone(LockProgram program) {
        if (!isLeasePromised(program.client()) || !program.isProven()) {
            return;
        }
        for (LockProgram other : programs) {
            ViolationError.unless(
                    other == program || !other.isProven() || !isLeasePromised(other.client()),
                    "G16",
                    "%s and %s both hold the lock",
                    program,
                    other);
        }
    }

    /** Receives a request at the resource, perhaps late, and returns whether the resource accepts it. */
    boolean arrive(long token) {
        if (token < newestUsed) {
            context.reached(CoveragePoint.FENCE_REFUSED);
            return false;
        }
        newestUsed = token;
        return true;
    }
}
