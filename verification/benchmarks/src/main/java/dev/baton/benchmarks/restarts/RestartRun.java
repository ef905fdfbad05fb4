package dev.baton.benchmarks.restarts;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.server.EnsembleProcesses;
import dev.baton.benchmarks.server.PowerCut;
import dev.baton.benchmarks.server.ServerProcess;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Keeps the instances of an application busy while it restarts the members of their ensemble. */
final class RestartRun {
    private static final int EVENTS_PER_LEADER_KILL = 4;
    private static final int EVENTS_PER_LEADER_DEATH = 3;
    private static final int CALL_PAUSE_MILLIS = 20;
    private static final int EVENT_PAUSE_MILLIS = 500;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private interface Call {
        void run() throws Exception;
    }

    private interface Fault {
        ServerProcess stopMember(int event) throws Exception;
    }

    private final EnsembleProcesses ensemble;
    private final Ledger ledger;
    private final List<Application> instances;
    private final List<Caller> callers = new ArrayList<>();
    private volatile boolean stopping;

    RestartRun(EnsembleProcesses ensemble, Ledger ledger, List<Application> instances) {
        this.ensemble = ensemble;
        this.ledger = ledger;
        this.instances = instances;
    }

    /** A thread that repeats one call. */
    private final class Caller implements Runnable {
        final Thread thread;
        final AtomicLong calls = new AtomicLong();
        private final Activity activity;
        private final Call call;

        Caller(Activity activity, Call call) {
            this.activity = activity;
            this.call = call;
            thread = new Thread(this, "caller-" + activity);
            thread.setDaemon(true);
        }

        @Override
        public void run() {
            while (!stopping) {
                long start = System.nanoTime();
                try {
                    call.run();
                    ledger.succeeded(activity, start);
                } catch (Exception e) {
                    ledger.failed(activity, e, start);
                }
                calls.incrementAndGet();
                try {
                    TimeUnit.MILLISECONDS.sleep(CALL_PAUSE_MILLIS);
                } catch (InterruptedException e) {
                    return;
                }
            }
        }
    }

    /** Restarts the members in turn, and kills the leader at every fourth event. */
    void runRestarts(int events) throws Exception {
        run(events, event -> {
            ServerProcess member;
            if (event % EVENTS_PER_LEADER_KILL == 0) {
                member = ensemble.member(ensemble.leader());
                member.kill();
            } else {
                int restarts = event - 1 - event / EVENTS_PER_LEADER_KILL;
                member = ensemble.member(restarts % ensemble.size() + 1);
                member.stop();
            }
            return member;
        });
    }

    /**
     * Lets one member at a time die silently: the follower with the most clients or, if {@code leaders} is set, the
     * leader at every third event.
     */
    void runDeaths(int events, boolean leaders, Duration downtime, PrintWriter log) throws Exception {
        run(events, event -> {
            int leader = ensemble.leader();
            int victim = leaders && event % EVENTS_PER_LEADER_DEATH == 0
                    ? leader
                    : IntStream.rangeClosed(1, ensemble.size())
                            .filter(id -> id != leader)
                            .boxed()
                            .max(Comparator.comparingLong(
                                    id -> ensemble.member(id).sessions()))
                            .orElseThrow();
            log.printf(
                    "death %d: %s %d with %d clients%n",
                    event,
                    victim == leader ? "leader" : "follower",
                    victim,
                    ensemble.member(victim).sessions());
            log.flush();
            PowerCut cut = ensemble.cutPower(victim);
            try (cut) {
                TimeUnit.MILLISECONDS.sleep(downtime.toMillis());
            }
            return ensemble.member(victim);
        });
    }

    private void run(int events, Fault fault) throws Exception {
        instances.forEach(this::addCallers);
        callers.forEach(caller -> caller.thread.start());
        try {
            awaitRecovery();
            for (int event = 1; event <= events; event++) {
                fault.stopMember(event).restart();
                ensemble.awaitServing(Frames.getData("/"));
                awaitRecovery();
                instances.get(0).collectFailures();
            }
        } finally {
            stopping = true;
            for (Caller caller : callers) {
                caller.thread.join(PATIENCE.toMillis() * 2);
            }
        }
        await(ledger::hasHandledAll); // items that are still missing afterwards count as unprocessed
        // One more increment reads the total. It is not recorded as a call, so subtract it.
        ledger.compareIncrements(Activity.COUNTER, instances.get(0).incrementCounter() - 1);
        ledger.compareIncrements(Activity.VALUE, instances.get(0).incrementValue() - 1);
        instances.get(0).collectFailures();
        ledger.endObservation();
    }

    private void addCallers(Application instance) {
        callers.add(new Caller(Activity.QUEUE, () -> {
            String item = UUID.randomUUID().toString();
            instance.put(item);
            ledger.accepted(item);
        }));
        callers.add(new Caller(Activity.LOCK, instance::workUnderLock));
        callers.add(
                new Caller(Activity.COUNTER, () -> ledger.incremented(Activity.COUNTER, instance.incrementCounter())));
        callers.add(new Caller(Activity.VALUE, () -> ledger.incremented(Activity.VALUE, instance.incrementValue())));
        callers.add(new Caller(Activity.LEADERSHIP, instance::checkLeadership));
    }

    /** Waits until every caller has completed a whole call, so that one event does not prolong the previous one. */
    private void awaitRecovery() throws InterruptedException {
        for (Caller caller : callers) {
            long target = caller.calls.get() + 2;
            if (!await(() -> caller.calls.get() >= target)) {
                ledger.failed(caller.activity, "no progress for " + PATIENCE.toSeconds() + " s");
            }
        }
        TimeUnit.MILLISECONDS.sleep(EVENT_PAUSE_MILLIS);
    }

    private static boolean await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(CALL_PAUSE_MILLIS);
        }
        return true;
    }
}
