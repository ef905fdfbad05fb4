package dev.baton.simulation.client;

import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import dev.baton.recipes.internal.statemachine.ContentionMachine;
import dev.baton.recipes.internal.statemachine.OwnNode;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import java.util.ArrayDeque;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client program that repeatedly acquires a lock, uses the resource that it guards, and releases it. It runs the
 * production state machine, with a simulated driver in place of the threaded one. The simulated driver renews the
 * lease, reports promptly when the lease is in doubt, and gives the lock to the program only while the lease is valid.
 */
public final class LockProgram implements Program {
    /** The state of the program's hold on the lock. */
    private enum Hold {
        NONE,
        HELD,
        SUSPENDED
    }

    private static final String PARENT = "/lock";
    private static final int TICKS = 6;
    private static final int MARGIN = 16;
    private static final long LINGER_NANOS = 250 * SimContext.MILLI;
    private static final long PAUSE_MIN_NANOS = 20 * SimContext.MILLI;
    private static final int PAUSE_DOUBLINGS_MAX = 5;

    private final SharedWorkload workload;
    private final SimClient client;
    private final SeededRandom random;
    private final Commands commands;
    private final ArrayDeque<Consumer<? super ContentionMachine>> inbox = new ArrayDeque<>();

    private @Nullable ContentionMachine machine;
    private Hold hold = Hold.NONE;
    private boolean handedOver;
    private boolean stepping;
    private boolean creationAsked;
    private long token;
    private long owner;
    private int attempts;

    public LockProgram(SharedWorkload workload, SimClient client, SeededRandom random) {
        this.workload = workload;
        this.client = client;
        this.random = random;
        this.commands = new Commands();
    }

    SimClient client() {
        return client;
    }

    @Override
    public void begin() {
        workload.locks.enter(this);
        contend();
        tick();
    }

    @Override
    public void onState(ConnectionStateChange change) {
        boolean toldLater = stepping;
        tell(
                switch (change.state()) {
                    case CONNECTED -> participant -> participant.sessionUp(change.newSessionId());
                    case CONNECTING, SUSPENDED, READ_ONLY -> ContentionMachine::sessionDown;
                    case LOST -> participant -> participant.sessionLost(change.oldSessionId());
                    case AUTH_FAILED, CLOSED -> ContentionMachine::clientClosed;
                });
        ViolationError.unless(
                toldLater
                        || change.state() != ConnectionState.LOST
                        || hold == Hold.NONE
                        || owner != change.oldSessionId(),
                "G16",
                "%s still holds the lock although its session is lost",
                this);
    }

    // ---- attempts ----

    private void contend() {
        if (!workload.isOpen()) {
            return;
        }
        UUID id = new UUID(random.nextLong(), random.nextLong());
        machine = new ContentionMachine(commands, OwnNode.first(id, "lock-", null), AdmissionRule.MUTEX, true);
        int mine = ++attempts;
        hold = Hold.NONE;
        handedOver = false;
        creationAsked = false;
        if (client.isConnected()) {
            tell(participant -> participant.sessionUp(client.sessionId()));
        }
        tell(ContentionMachine::start);
        client.after(LINGER_NANOS, () -> {
            if (attempts == mine) {
                tell(ContentionMachine::ownWatchDue);
            }
        });
        if (random.oneIn(6)) {
            client.after(random.exponential(workload.paceNanos() * 4), () -> {
                if (attempts == mine && !handedOver) {
                    tell(participant -> participant.abandon(NotAdmittedReason.TIMEOUT));
                }
            });
        }
    }

    private void tell(Consumer<? super ContentionMachine> event) {
        inbox.add(event);
        if (stepping) {
            return;
        }
        stepping = true;
        try {
            for (var next = inbox.poll(); next != null; next = inbox.poll()) {
                ContentionMachine now = machine;
                if (now != null) {
                    next.accept(now);
                }
            }
        } finally {
            stepping = false;
        }
    }

    /** Extends the request sender to handle the lock state machine's reports and to record coverage. */
    private final class Commands extends SimContentionRequestSender {
        Commands() {
            super(client, PARENT, LockProgram.this::tell);
        }

        @Override
        public void create(int ticket, String prefix, @Nullable String replaced) {
            creationAsked = true;
            super.create(ticket, prefix, replaced);
        }

        @Override
        public void list(int ticket, boolean sync) {
            if (sync && creationAsked) {
                workload.context.reached(CoveragePoint.LOCK_RESOLVED_BY_NAME);
            }
            super.list(ticket, sync);
        }

        @Override
        public void watchNode(int ticket, String name, boolean sync) {
            workload.context.reached(CoveragePoint.LOCK_WAITED);
            super.watchNode(ticket, name, sync);
        }

        @Override
        public void pause(int ticket, int attempt) {
            int mine = attempts;
            client.after(PAUSE_MIN_NANOS << Math.min(attempt - 1, PAUSE_DOUBLINGS_MAX), () -> {
                if (attempts == mine) {
                    tell(participant -> participant.backoffElapsed(ticket));
                }
            });
        }

        @Override
        public void joined(String name) {}

        @Override
        public boolean isCrowded() {
            return false;
        }

        @Override
        public boolean hasSufficientLease(long session) {
            owner = session;
            boolean sufficient = remainingNanos() >= client.timeoutNanos() / TICKS;
            if (!sufficient) {
                suspended();
            }
            return sufficient;
        }

        @Override
        public void admitted(String name, long czxid, long session) {
            if (hold == Hold.SUSPENDED) {
                workload.context.reached(CoveragePoint.LOCK_CONFIRMED);
            }
            hold = Hold.HELD;
            token = czxid;
            workload.locks.admitted(LockProgram.this, PARENT + "/" + name, token);
            handOver();
        }

        @Override
        public void suspended() {
            workload.context.reached(CoveragePoint.LOCK_DOUBTED);
            hold = Hold.SUSPENDED;
        }

        @Override
        public void resumed() {
            workload.context.reached(CoveragePoint.LOCK_CONFIRMED);
            hold = Hold.HELD;
        }

        @Override
        public void lost(LostReason reason) {
            workload.context.reached(CoveragePoint.LOCK_LOST);
            if (handedOver) {
                useLate();
            }
            hold = Hold.NONE;
        }

        @Override
        public void revocationRequested() {}

        @Override
        public void gaveUp(NotAdmittedReason reason) {
            // Nothing to do, since no caller waits for the result. The next attempt starts in finished().
        }

        @Override
        public void finished() {
            hold = Hold.NONE;
            machine = null;
            inbox.clear();
            attempts++;
            client.after(1 + random.exponential(workload.paceNanos()), LockProgram.this::contend);
        }
    }

    // ---- holding ----

    /** Hands the lock to the user, who releases it after a while. */
    private void handOver() {
        handedOver = true;
        int mine = attempts;
        use(mine);
        client.after(1 + random.exponential(workload.paceNanos() * 3), () -> {
            if (attempts == mine) {
                hold = Hold.NONE;
                tell(participant -> participant.abandon(NotAdmittedReason.CANCELLED));
            }
        });
    }

    private void use(int attempt) {
        if (attempts != attempt || hold == Hold.NONE) {
            return;
        }
        if (isProven()) {
            workload.locks.use(this, token);
            if (random.oneIn(4)) {
                useLate();
            }
        }
        client.after(1 + random.exponential(workload.paceNanos() / 2), () -> use(attempt));
    }

    /** Sends a delayed request to the resource. */
    private void useLate() {
        long late = token;
        workload.context.events().after(random.exponential(workload.paceNanos() * 6), () -> {
            boolean admitted = workload.locks.arrive(late);
            workload.context.trace(client.address(), admitted ? 1 : 0);
        });
    }

    /** Returns whether this client can prove, by its own clock alone, that it holds the lock now. */
    boolean isProven() {
        return hold == Hold.HELD && remainingNanos() > 0;
    }

    private long remainingNanos() {
        return client.isUp() && client.sessionId() == owner ? client.safeUntilNanos() - workload.context.now() : 0;
    }

    // ---- the lease ----

    private void tick() {
        long period = Math.max(SimContext.MILLI, client.timeoutNanos() / TICKS);
        if (machine != null) {
            client.renewLease();
        }
        long wait = period;
        if (hold == Hold.HELD) {
            long untilDoubt = remainingNanos() - Math.min(client.timeoutNanos() / MARGIN, LINGER_NANOS);
            if (untilDoubt <= 0) {
                tell(ContentionMachine::leaseExpiring);
            } else {
                wait = Math.min(wait, untilDoubt);
            }
        }
        client.after(wait, this::tick);
    }

    @Override
    public String toString() {
        return client + " " + hold + " token " + Long.toHexString(token) + " " + machine;
    }
}
