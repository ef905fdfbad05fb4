package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.clients.BenchClient;
import dev.baton.benchmarks.clients.ClientKind;
import dev.baton.benchmarks.clients.LockRun;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Runs each benchmark for one measurement window. */
final class RecipeBenchmarks {
    private static final int BACKLOG = 1_000;
    private static final int CANDIDATES = 3;
    static final double SETTLE_SHARE = 0.25;

    private RecipeBenchmarks() {}

    /** Measures a lock whose participants have separate sessions. */
    static LockRun locks(ClientKind kind, int port, String path, double seconds, int contenders) throws Exception {
        return locks(kind, port, seconds, contenders, library -> List.of(library.lock(path)));
    }

    /** Measures one thread that acquires a lock with a new name each time. */
    static LockRun keyedLocks(ClientKind kind, int port, String path, double seconds) throws Exception {
        return locks(kind, port, seconds, 1, library -> List.of(new KeyedLock(library, path)));
    }

    private static final class KeyedLock implements BenchClient.Lock {
        private final RecipeLibrary library;
        private final String root;
        private long keys;
        private BenchClient.@Nullable Lock held;

        KeyedLock(RecipeLibrary library, String root) {
            this.library = library;
            // Keep the names one level below the root, as in /locks/orders:7, because Curator checks each ancestor of a
            // new name.
            this.root = "/" + root.substring(1).replace('/', '-');
        }

        @Override
        public void acquire() throws Exception {
            held = library.lock(root + "/orders:" + keys++);
            held.acquire();
        }

        @Override
        public void release() throws Exception {
            Objects.requireNonNull(held).release();
        }
    }

    /** Measures a lock whose participants share one session, each with a separate lock object. */
    static LockRun locksOfOneClient(ClientKind kind, int port, String path, double seconds, int contenders)
            throws Exception {
        return locks(
                kind,
                port,
                seconds,
                1,
                library -> Stream.generate(() -> library.lock(path))
                        .limit(contenders)
                        .toList());
    }

    /** Measures a lock with several sessions and several threads in each. */
    static LockRun cohorts(ClientKind kind, int port, String path, double seconds, int sessions, int threads)
            throws Exception {
        return locks(kind, port, seconds, sessions, library -> library.cohort(path, threads));
    }

    private static LockRun locks(
            ClientKind kind,
            int port,
            double seconds,
            int sessions,
            Function<RecipeLibrary, List<BenchClient.Lock>> locksOf)
            throws Exception {
        List<RecipeLibrary> libraries = new ArrayList<>();
        try {
            List<BenchClient.Lock> locks = new ArrayList<>();
            for (int i = 0; i < sessions; i++) {
                RecipeLibrary library = RecipeLibrary.connect(kind, port);
                libraries.add(library);
                locks.addAll(locksOf.apply(library));
            }
            return new LockRun(locks).run(seconds);
        } finally {
            libraries.forEach(RecipeLibrary::close);
        }
    }

    /**
     * Measures an election with three participants, each with a separate session. The leader closes its latch, the next
     * one is elected, and the first one rejoins at the back of the queue. The successor has been waiting for a whole
     * round, so in both libraries it is already watching the current leader.
     *
     * @param rest idle time before each handover
     */
    static Measurement latch(ClientKind kind, int port, String path, double seconds, Duration rest) throws Exception {
        Histogram handOvers = new Histogram(3);
        long inAll = 0;
        List<RecipeLibrary> libraries = new ArrayList<>();
        try {
            Deque<Candidate> line = new ArrayDeque<>();
            for (int i = 0; i < CANDIDATES; i++) {
                libraries.add(RecipeLibrary.connect(kind, port));
                // the first participant has no others to wait for
                line.add(Candidate.start(libraries.get(i), path, i == 0 ? 0 : i + 1));
                get(line.element().elected());
            }
            long end = System.nanoTime() + (long) (seconds * (1 + SETTLE_SHARE) * 1e9);
            long from = System.nanoTime() + (long) (seconds * SETTLE_SHARE * 1e9);
            boolean over = false;
            while (!over) {
                TimeUnit.NANOSECONDS.sleep(rest.toNanos());
                Candidate leader = line.remove();
                long closed = System.nanoTime();
                leader.latch().close();
                long took = get(line.element().elected()) - closed;
                if (closed - from > 0) {
                    handOvers.recordValue(took);
                }
                inAll++;
                over = System.nanoTime() - end > 0 && handOvers.getTotalCount() > 0;
                if (!over) {
                    line.add(Candidate.start(leader.library(), path, CANDIDATES));
                }
            }
            while (!line.isEmpty()) {
                // close from the back, so that no other participant is elected
                line.removeLast().latch().close();
            }
        } finally {
            libraries.forEach(RecipeLibrary::close);
        }
        return new Measurement(handOvers.getValueAtPercentile(50) / 1e3, inAll);
    }

    /** An election participant, and the {@link System#nanoTime()} at which it was elected. */
    private record Candidate(RecipeLibrary library, RecipeLibrary.Latch latch, CompletableFuture<Long> elected) {
        /** Adds a participant, and waits until it is the last of {@code inLine} participants. */
        static Candidate start(RecipeLibrary library, String path, int inLine) throws Exception {
            RecipeLibrary.Latch latch = library.latch(path);
            CompletableFuture<Long> elected = new CompletableFuture<>();
            latch.start(() -> elected.complete(System.nanoTime()));
            long start = System.nanoTime();
            while (inLine > 0 && latch.candidates() < inLine) {
                if (System.nanoTime() - start > RecipeLibrary.LIMIT.toNanos()) {
                    throw new IllegalStateException("timed out waiting for a candidate to join the election");
                }
            }
            return new Candidate(library, latch, elected);
        }
    }

    /**
     * Measures how fast a queue drains a backlog. The backlog is refilled until the measurement window is over.
     *
     * @param atATime number of concurrent takes, if the library supports more than one
     */
    static Measurement queueTake(ClientKind kind, int port, String path, double seconds, int atATime) throws Exception {
        long takenNanos = 0;
        long taken = 0;
        try (RecipeLibrary filling = RecipeLibrary.connect(ClientKind.BATON, port);
                RecipeLibrary taking = RecipeLibrary.connect(kind, port)) {
            RecipeLibrary.Queue in = filling.queue(path);
            RecipeLibrary.Queue out = taking.queue(path);
            while (takenNanos < seconds * 1e9) {
                in.fill(BACKLOG);
                long start = System.nanoTime();
                out.take(BACKLOG, atATime);
                if (taken > 0) {
                    takenNanos += System.nanoTime() - start;
                }
                taken += BACKLOG;
            }
        }
        return new Measurement((taken - BACKLOG) / (takenNanos / 1e9), taken);
    }

    static Measurement queueThrough(ClientKind kind, int port, String path, double seconds) throws Exception {
        try (RecipeLibrary putting = RecipeLibrary.connect(kind, port);
                RecipeLibrary taking = RecipeLibrary.connect(kind, port)) {
            RecipeLibrary.Queue in = putting.queue(path);
            RecipeLibrary.Queue out = taking.queue(path);
            AtomicLong taken = new AtomicLong();
            AtomicLong ahead = new AtomicLong();
            return throughput(
                    seconds,
                    taken,
                    List.of(
                            () -> {
                                // Limit how far the producer gets ahead, so that the slower of producer and consumer
                                // determines the result.
                                if (ahead.get() < BACKLOG) {
                                    in.put(new byte[100]);
                                    ahead.incrementAndGet();
                                } else {
                                    TimeUnit.MILLISECONDS.sleep(1);
                                }
                            },
                            () -> {
                                if (ahead.get() > 0) {
                                    out.take();
                                    ahead.decrementAndGet();
                                    taken.incrementAndGet();
                                }
                            }));
        }
    }

    static Measurement counter(ClientKind kind, int port, String path, double seconds, int clients) throws Exception {
        List<RecipeLibrary> libraries = new ArrayList<>();
        try {
            List<RecipeLibrary.Call> calls = new ArrayList<>();
            AtomicLong counted = new AtomicLong();
            for (int i = 0; i < clients; i++) {
                RecipeLibrary library = RecipeLibrary.connect(kind, port);
                libraries.add(library);
                RecipeLibrary.Call increment = library.increment(path);
                calls.add(() -> {
                    increment.run();
                    counted.incrementAndGet();
                });
            }
            return throughput(seconds, counted, calls);
        } finally {
            libraries.forEach(RecipeLibrary::close);
        }
    }

    static Measurement discovery(ClientKind kind, int port, String path, double seconds, int instances)
            throws Exception {
        try (RecipeLibrary library = RecipeLibrary.connect(kind, port)) {
            RecipeLibrary.Call query = library.query(path, instances);
            AtomicLong asked = new AtomicLong();
            return throughput(seconds, asked, List.of(() -> {
                query.run();
                asked.incrementAndGet();
            }));
        }
    }

    /** Measures the time from when all members start to enter the barrier until each of them is inside. */
    static Measurement barrier(ClientKind kind, int port, String path, double seconds, int members) throws Exception {
        Histogram entered = new Histogram(3);
        long inAll = 0;
        List<RecipeLibrary> libraries = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(members);
        try {
            List<RecipeLibrary.Barrier> barriers = new ArrayList<>();
            for (int i = 0; i < members; i++) {
                RecipeLibrary library = RecipeLibrary.connect(kind, port);
                libraries.add(library);
                barriers.add(library.barrier(path, members));
            }
            long from = System.nanoTime() + (long) (seconds * SETTLE_SHARE * 1e9);
            long end = System.nanoTime() + (long) (seconds * (1 + SETTLE_SHARE) * 1e9);
            for (int round = 1; System.nanoTime() - end < 0; round++) {
                inAll += members;
                for (long took : barrierRound(threads, barriers, round)) {
                    if (System.nanoTime() - from > 0) {
                        entered.recordValue(took);
                    }
                }
            }
        } finally {
            threads.shutdownNow();
            libraries.forEach(RecipeLibrary::close);
        }
        return new Measurement(entered.getValueAtPercentile(50) / 1e3, inAll);
    }

    /**
     * Runs one round: all members enter concurrently, and leave only when all are inside. Curator's members count
     * znodes to find out whether everyone has arrived, so a slow member would wait forever if others had already left.
     */
    private static List<Long> barrierRound(ExecutorService threads, List<RecipeLibrary.Barrier> barriers, int round)
            throws Exception {
        CyclicBarrier together = new CyclicBarrier(barriers.size());
        AtomicInteger in = new AtomicInteger();
        AtomicInteger out = new AtomicInteger();
        AtomicReference<@Nullable Exception> firstFailure = new AtomicReference<>();
        List<Future<Long>> members = new ArrayList<>();
        for (RecipeLibrary.Barrier barrier : barriers) {
            members.add(threads.submit(() -> {
                try {
                    together.await();
                    long start = System.nanoTime();
                    barrier.enter();
                    long took = System.nanoTime() - start;
                    in.incrementAndGet();
                    together.await();
                    barrier.leave();
                    out.incrementAndGet();
                    return took;
                } catch (Exception e) {
                    firstFailure.compareAndSet(null, e);
                    throw e;
                }
            }));
        }
        List<Long> times = new ArrayList<>();
        try {
            for (Future<Long> member : members) {
                times.add(member.get(RecipeLibrary.LIMIT.toSeconds(), TimeUnit.SECONDS));
            }
        } catch (ExecutionException | TimeoutException e) {
            String state = "of " + barriers.size() + " members, " + in + " entered and " + out + " left";
            throw new IllegalStateException(
                    "round " + round + ": " + state, Objects.requireNonNullElse(firstFailure.get(), e));
        }
        return times;
    }

    /** Repeats each call on a separate thread, and returns the number of counted operations per second. */
    private static Measurement throughput(double seconds, AtomicLong counted, List<RecipeLibrary.Call> calls)
            throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(calls.size());
        AtomicBoolean over = new AtomicBoolean();
        try {
            CompletionService<@Nullable Void> running = new ExecutorCompletionService<>(threads);
            for (RecipeLibrary.Call call : calls) {
                running.submit(() -> {
                    while (!over.get()) {
                        call.run();
                    }
                    return null;
                });
            }
            TimeUnit.NANOSECONDS.sleep((long) (seconds * SETTLE_SHARE * 1e9));
            long before = counted.get();
            long start = System.nanoTime();
            double rate;
            do {
                // On a slow machine, a measurement window can pass without any operation completing.
                failIfEnded(running.poll((long) (seconds * 1e9), TimeUnit.NANOSECONDS));
                rate = (counted.get() - before) / ((System.nanoTime() - start) / 1e9);
            } while (rate == 0 && System.nanoTime() - start < RecipeLibrary.LIMIT.toNanos());
            over.set(true);
            for (int i = 0; i < calls.size(); i++) {
                Future<?> ended = running.poll(RecipeLibrary.LIMIT.toSeconds(), TimeUnit.SECONDS);
                if (ended == null) {
                    throw new IllegalStateException("a call took longer than " + RecipeLibrary.LIMIT);
                }
                ended.get();
            }
            return new Measurement(rate, counted.get());
        } finally {
            over.set(true);
            threads.shutdownNow();
        }
    }

    /** Rethrows the failure of a call that has terminated early. */
    private static void failIfEnded(@Nullable Future<?> ended) throws Exception {
        if (ended != null) {
            ended.get();
            throw new IllegalStateException("a call returned although it should still be blocked");
        }
    }

    private static long get(CompletableFuture<Long> future) throws Exception {
        return future.get(RecipeLibrary.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
}
