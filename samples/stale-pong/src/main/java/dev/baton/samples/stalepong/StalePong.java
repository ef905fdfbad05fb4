package dev.baton.samples.stalepong;

import dev.baton.server.options.OptionTable;
import dev.baton.testing.EmbeddedEnsemble;
import dev.baton.testing.TestMember;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Shows the danger of a stale pong. A follower that is cut off from its leader answers the pings of its clients until
 * it gives up on the leader. The leader receives nothing from these clients, expires their sessions, and admits other
 * clients to their locks. A client that trusts the pong still sees a healthy connection.
 *
 * <p>The program starts an embedded ensemble of three members. A participant with Curator and one with Baton hold a
 * lock each, and are connected to a follower. The next participant of each kind is connected to the leader. Then the
 * program cuts the follower off.
 *
 * <p>The program throws an exception if Baton's first participant still believes that it holds the lock when the
 * second one acquires it.
 */
public final class StalePong {
    private static final Duration SESSION = Duration.ofSeconds(4);

    /**
     * The number of half-second ticks after which the follower gives up on its leader: more than twice the session
     * timeout. Baton's followers wait that long, as Apache ZooKeeper's do, only if {@code leaderTimeout} is raised too.
     */
    private static final int SYNC_LIMIT_TICKS = 24;

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final long LOOK_NANOS = 1_000_000;

    private final PrintStream out;

    StalePong(PrintStream out) {
        this.out = out;
    }

    /** Runs the program. */
    public static void main(String[] args) throws InterruptedException, ExecutionException, TimeoutException {
        System.getProperties().putIfAbsent("logback.configurationFile", "stale-pong-logback.xml");
        new StalePong(System.out).run();
    }

    /**
     * The measured times of one library, in milliseconds after the cut.
     *
     * @param toldMillis when the first participant learned that it might have lost the lock; -1 if that was not before
     *     the next one was admitted
     * @param nextMillis when the next participant was admitted
     */
    record Seen(long toldMillis, long nextMillis) {
        boolean bothHeld() {
            return toldMillis < 0;
        }
    }

    /** The measured times of both libraries. */
    record Result(Seen curator, Seen baton) {}

    Result run() throws InterruptedException, ExecutionException, TimeoutException {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                3,
                settings -> settings.with(OptionTable.SYNC_LIMIT, SYNC_LIMIT_TICKS)
                        .with(OptionTable.LEADER_TIMEOUT, SYNC_LIMIT_TICKS * 500))) {
            int leader = ensemble.leader().id();
            int follower = ensemble.members().stream()
                    .map(TestMember::id)
                    .filter(id -> id != leader)
                    .findFirst()
                    .orElseThrow();
            String near = ensemble.member(follower).connectString();
            String far = ensemble.member(leader).connectString();
            out.println("Three servers; member " + leader + " is the leader. The holders are connected to member "
                    + follower + ", the waiters to the leader.");
            ExecutorService threads = Executors.newCachedThreadPool();
            try (Participant curator = new CuratorParticipant(near, "/lock/curator", SESSION);
                    Participant nextCurator = new CuratorParticipant(far, "/lock/curator", SESSION);
                    Participant baton = new BatonParticipant(near, "/lock/baton", SESSION);
                    Participant nextBaton = new BatonParticipant(far, "/lock/baton", SESSION)) {
                curator.acquire();
                baton.acquire();
                out.println("Both hold a lock, with a session timeout of " + SESSION.toSeconds() + " s.");
                ensemble.member(follower).isolateFromMembers();
                long cut = System.nanoTime();
                out.println("Member " + follower + " is cut off from the others. It still answers pings.");
                Future<Seen> ofCurator = threads.submit(() -> handOver(curator, nextCurator, cut, threads));
                Future<Seen> ofBaton = threads.submit(() -> handOver(baton, nextBaton, cut, threads));
                Result result = new Result(
                        ofCurator.get(LIMIT.toSeconds(), TimeUnit.SECONDS),
                        ofBaton.get(LIMIT.toSeconds(), TimeUnit.SECONDS));
                tell("Curator", result.curator());
                tell("Baton", result.baton());
                if (result.baton().bothHeld()) {
                    throw new IllegalStateException("two Baton clients believed that they held the lock");
                }
                return result;
            } finally {
                threads.shutdownNow();
            }
        }
    }

    /** Polls the first participant until the next one has the lock. */
    private static Seen handOver(Participant first, Participant next, long cutNanos, ExecutorService threads)
            throws ExecutionException, InterruptedException {
        Future<Admission> admitted = threads.submit(() -> {
            next.acquire();
            return new Admission(System.nanoTime(), first.believesToHold());
        });
        long toldNanos = 0;
        while (!admitted.isDone()) {
            if (toldNanos == 0 && !first.believesToHold()) {
                toldNanos = System.nanoTime();
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        Admission admission = admitted.get();
        // If the first holder no longer claimed the lock when the next was admitted, it learned of the loss no later
        // than that admission, even if polling noticed it only afterwards.
        long told = toldNanos == 0 || toldNanos - admission.nanos() > 0 ? admission.nanos() : toldNanos;
        return new Seen(
                admission.bothHold() ? -1 : TimeUnit.NANOSECONDS.toMillis(told - cutNanos),
                TimeUnit.NANOSECONDS.toMillis(admission.nanos() - cutNanos));
    }

    /**
     * When the next participant was admitted, and whether the first one still believed that it held the lock.
     */
    private record Admission(long nanos, boolean bothHold) {}

    private void tell(String kind, Seen seen) {
        if (seen.bothHeld()) {
            out.printf(
                    "%-8s the waiter acquired the lock after %d ms, while the first holder still believes it has it:"
                            + " TWO HOLDERS%n",
                    kind, seen.nextMillis());
        } else {
            out.printf(
                    "%-8s the first holder gave the lock up after %d ms, the waiter acquired it after %d ms%n",
                    kind, seen.toldMillis(), seen.nextMillis());
        }
    }
}
