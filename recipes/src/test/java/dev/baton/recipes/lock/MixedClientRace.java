package dev.baton.recipes.lock;

import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.RaceParticipant.Held;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients of several libraries that compete for one lock or permit. Each client has its own link.
 *
 * <p>The holders inject faults: they break links, expire sessions on the servers, close clients, and make clients
 * vanish, either while they hold the lock or while they wait for it.
 *
 * <p>A ledger rejects stale fencing tokens, and so exposes every illegitimate holder. If the rejected holder's znode no
 * longer exists, that holder is at fault. Otherwise the newer holder is.
 */
final class MixedClientRace implements AutoCloseable {
    private static final Duration SESSION = Duration.ofSeconds(40);

    /**
     * The session timeout of clients that will vanish. It is short because the other participants must wait for it to
     * elapse.
     */
    private static final Duration BRIEF_SESSION = Duration.ofSeconds(2);

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** How long a holder waits for a second holder to join it, until two holders have overlapped for the first time. */
    private static final Duration FIRST_STAY = Duration.ofSeconds(1);

    private static final Duration STAY = Duration.ofMillis(5);

    /**
     * The faults that holders inject, in rotation. A fault that closes a client also makes its replacement vanish
     * later, without closing its session. The replacement vanishes while holding the lock if the closed client was the
     * holder, and otherwise while waiting.
     */
    enum Fault {
        CUT,
        CUT_IN_ANSWER,
        END_OWN_SESSION,
        END_OTHER_SESSION,
        CLOSE_OWN,
        CLOSE_OTHER,
        VANISH_WAITING,
        VANISH_HOLDING
    }

    final FencedLedger ledger;

    /** The rejected writes, by the library that is at fault. */
    private final Map<String, List<String>> refused = new TreeMap<>();

    /** How often each fault has occurred. Synchronizing on this map ensures that faults are injected one at a time. */
    private final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);

    private final BackEnd on;
    private final int holdersMax;
    private final int holdersPerFault;
    private final List<Seat> seats = new ArrayList<>();
    private final List<FaultProxy> links = new ArrayList<>();
    private final BatonClient observer;
    private final Random random = new Random(20_240);
    private int holdersAtFault;
    private int faultsInTurn;
    private boolean failed;

    /** Whether two holders have been present at the same time. */
    private volatile boolean met;

    /** The slot of one participant and its replacements. The fields are guarded by the race's monitor. */
    private static final class Seat {
        final RaceParticipant.Entry entry;
        FaultProxy link;
        RaceParticipant participant;

        /**
         * Incremented whenever a fault hits the participant, so that the results of anything it started earlier can be
         * ignored.
         */
        int era;

        @Nullable
        Held held;

        /**
         * The way in which the participant will vanish, or null if it stays. A participant that will vanish has a short
         * session timeout.
         */
        @Nullable
        Fault fate;

        /** The thread that waits for its turn, or null. */
        @Nullable
        Thread waiting;

        @Nullable
        RaceParticipant waitingWith;

        Seat(RaceParticipant.Entry entry, FaultProxy link) {
            this.entry = entry;
            this.link = link;
            this.participant = entry.connect(link.connectString(), SESSION);
        }
    }

    /**
     * Prepares a race.
     *
     * @param holdersMax the number of holders after which the race ends
     * @param holdersPerFault the number of holders from one fault to the next
     */
    MixedClientRace(
            BackEnd on, FencedLedger ledger, int holdersMax, int holdersPerFault, List<RaceParticipant.Entry> entries) {
        this.on = on;
        this.ledger = ledger;
        this.holdersMax = holdersMax;
        this.holdersPerFault = holdersPerFault;
        observer = BatonClient.connect(on.connectString());
        entries.forEach(entry -> seats.add(new Seat(entry, link())));
    }

    private FaultProxy link() {
        FaultProxy link = FaultProxy.to(on.oneMember());
        synchronized (this) {
            links.add(link);
        }
        return link;
    }

    void run() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(seats.size());
        try {
            List<Future<?>> runs = new ArrayList<>();
            for (Seat seat : seats) {
                runs.add(threads.submit(() -> {
                    contend(seat);
                    return null;
                }));
            }
            for (Future<?> run : runs) {
                run.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void contend(Seat seat) throws Exception {
        while (goesOn()) {
            int era;
            RaceParticipant participant;
            synchronized (this) {
                era = seat.era;
                participant = seat.participant;
                seat.waiting = Thread.currentThread();
                seat.waitingWith = participant;
            }
            try {
                Held held;
                try {
                    held = participant.acquire();
                } finally {
                    stopWaiting(seat);
                }
                takeTurn(seat, era, participant, held);
            } catch (Exception | AssertionError e) {
                if (isStill(seat, era)) {
                    fail(participant);
                    throw new IllegalStateException(
                            participant.make() + " fails after " + ledger.size() + " holders", e);
                }
            }
        }
    }

    private synchronized boolean goesOn() {
        return !failed && ledger.size() < holdersMax;
    }

    private synchronized boolean isStill(Seat seat, int era) {
        return seat.era == era;
    }

    /** Clears the interrupt flag, so that a late interrupt does not stop the next action. */
    private synchronized void stopWaiting(Seat seat) {
        seat.waiting = null;
        Thread.interrupted();
    }

    /** Aborts the race and closes the participant, so that the others do not wait for its lock. */
    private void fail(RaceParticipant participant) {
        synchronized (this) {
            failed = true;
        }
        participant.close();
    }

    private void takeTurn(Seat seat, int era, RaceParticipant participant, Held held) throws Exception {
        FencedLedger.Entry entry = new FencedLedger.Entry(participant.make(), held.token(), held.alone());
        FencedLedger.Entry newer = null;
        Fault fault = null;
        boolean gone;
        synchronized (this) {
            if (seat.era == era && !held.over().getAsBoolean()) {
                newer = ledger.enter(entry);
                seat.held = held;
                fault = newer == null ? nextFault(seat) : null;
            }
        }
        if (fault != null) {
            synchronized (faults) {
                doHarm(fault, seat);
            }
        } else if (!held.alone()) {
            stay(entry);
        }
        synchronized (this) {
            if (seat.era == era
                    && seat.held != null
                    && newer == null
                    && !held.over().getAsBoolean()) {
                newer = ledger.leave(entry);
            }
            ledger.forget(held.token());
            seat.held = null;
            gone = seat.participant != participant;
        }
        if (newer != null) {
            refuse(entry, newer, held.path());
        }
        if (!gone) {
            held.release().run();
        }
    }

    /**
     * Keeps a holder of a shared lock from releasing it until a second holder is present or a timeout expires. The
     * timeout is long until two holders have overlapped for the first time, which can take a while on a loaded host.
     * After that it is only a few milliseconds, because the next client may be waiting for this holder to leave.
     */
    private void stay(FencedLedger.Entry entry) throws InterruptedException {
        if (ledger.awaitOther(entry, met ? STAY : FIRST_STAY)) {
            met = true;
        }
    }

    /**
     * Records a rejected write and decides which holder is at fault. If the rejected holder's znode still exists, the
     * newer holder was admitted too early; otherwise the rejected holder wrote too late.
     */
    private void refuse(FencedLedger.Entry entry, FencedLedger.Entry newer, String path) throws Exception {
        observer.syncAsync("/").get(30, TimeUnit.SECONDS);
        boolean stands = observer.existsAsync(path)
                .get(30, TimeUnit.SECONDS)
                .filter(stat -> stat.czxid() == entry.token())
                .isPresent();
        synchronized (this) {
            refused.computeIfAbsent(stands ? newer.make() : entry.make(), make -> new ArrayList<>())
                    .add(entry + (stands ? " still held" : " held no more") + " when " + newer + " had come");
        }
    }

    private @Nullable Fault nextFault(Seat holder) {
        if (holder.fate == Fault.VANISH_HOLDING) {
            return Fault.VANISH_HOLDING;
        }
        if (ledger.size() - holdersAtFault < holdersPerFault) {
            return null;
        }
        holdersAtFault = ledger.size();
        return Fault.values()[faultsInTurn++ % Fault.VANISH_HOLDING.ordinal()];
    }

    private void doHarm(Fault fault, Seat own) throws Exception {
        faults.merge(fault, 1, Integer::sum);
        Seat any = seats.get(random.nextInt(seats.size()));
        Seat other = seats.get((seats.indexOf(own) + 1 + random.nextInt(seats.size() - 1)) % seats.size());
        switch (fault) {
            case CUT -> linkOf(any).cut();
            case CUT_IN_ANSWER -> linkOf(any).cutAfterBytes(Direction.TO_CLIENT, random.nextInt(400));
            case END_OWN_SESSION -> endSession(own);
            case END_OTHER_SESSION -> endSession(other);
            case CLOSE_OWN -> replace(own, Fault.VANISH_HOLDING);
            case CLOSE_OTHER -> {
                if (other.fate == null) {
                    replace(other, Fault.VANISH_WAITING);
                }
            }
            case VANISH_HOLDING -> replace(own, null);
            case VANISH_WAITING -> {
                for (Seat seat : seats) {
                    if (seat.fate == Fault.VANISH_WAITING) {
                        replace(seat, null);
                    }
                }
            }
        }
    }

    private synchronized FaultProxy linkOf(Seat seat) {
        return seat.link;
    }

    /** Invalidates everything that the participant started before a fault. The caller must hold the race's monitor. */
    private void beginEra(Seat seat) {
        seat.era++;
        if (seat.held != null) {
            ledger.forget(seat.held.token());
        }
    }

    /** Expires the session on the servers. The client learns this when it reconnects. */
    private void endSession(Seat seat) {
        RaceParticipant participant;
        synchronized (this) {
            participant = seat.participant;
        }
        FaultProxy link = linkOf(seat);
        await("a session").atMost(LIMIT).until(() -> participant.sessionId() != 0);
        long session = participant.sessionId();
        synchronized (this) {
            beginEra(seat);
        }
        link.refuse();
        link.cut();
        on.endSession(session);
        link.heal();
        await("another session")
                .atMost(LIMIT)
                .until(() -> participant.sessionId() != 0 && participant.sessionId() != session);
        synchronized (this) {
            beginEra(seat);
        }
    }

    /**
     * Replaces a client with a new one. If {@code fate} is null, the old client vanishes: its connection breaks, and
     * the servers keep its session and its znodes until the session times out. Otherwise the old client is closed
     * normally.
     *
     * @param fate the fault that will later make the new client vanish, or null for none
     */
    private void replace(Seat seat, @Nullable Fault fate) {
        FaultProxy link = link();
        RaceParticipant successor = seat.entry.connect(link.connectString(), fate == null ? SESSION : BRIEF_SESSION);
        FaultProxy formerLink;
        RaceParticipant former;
        synchronized (this) {
            beginEra(seat);
            formerLink = seat.link;
            former = seat.participant;
            seat.link = link;
            seat.participant = successor;
            seat.fate = fate;
        }
        if (fate == null) {
            formerLink.close();
        }
        former.close();
        synchronized (this) {
            // Curator's recipes continue to wait after their client has closed. Baton's must not.
            if (seat.waiting != null
                    && seat.waitingWith == former
                    && !former.make().equals(RaceParticipant.BATON)) {
                seat.waiting.interrupt();
            }
        }
    }

    /** Returns the rejected writes, by the library that is at fault. */
    synchronized Map<String, List<String>> refused() {
        return Map.copyOf(refused);
    }

    /** Returns how often each fault has occurred. */
    Map<Fault, Integer> faults() {
        synchronized (faults) {
            return new EnumMap<>(faults);
        }
    }

    /** Waits until a znode has no children. */
    void awaitEmpty(String path) {
        await("contenders at " + path + " are gone")
                .atMost(LIMIT)
                .until(() -> observer.existsAsync(path)
                        .get(30, TimeUnit.SECONDS)
                        .map(stat -> stat.numChildren() == 0)
                        .orElse(true));
    }

    @Override
    public void close() {
        seats.forEach(seat -> seat.participant.close());
        observer.close();
        links.forEach(FaultProxy::close);
    }
}
