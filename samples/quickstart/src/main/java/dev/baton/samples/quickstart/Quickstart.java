package dev.baton.samples.quickstart;

import dev.baton.client.ClientOptions;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.testing.EmbeddedEnsemble;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs four workers that take turns under one lock. The program cuts one worker off while it holds the lock, and the
 * ledger rejects what this worker writes afterwards.
 *
 * <p>Without arguments the program starts an embedded ensemble of three members, with logs in a temporary directory. It
 * kills the leader while a worker holds the lock.
 *
 * <p>With {@code --connect host:port,...} it uses any ensemble that speaks the ZooKeeper protocol. It throws an
 * exception if a guarantee is violated.
 */
public final class Quickstart {
    private static final List<String> NAMES = List.of("alice", "bob", "carol", "dave");
    private static final int TURNS = 5;
    private static final String UNLUCKY = "bob";
    private static final int UNLUCKY_TURN = 3;
    private static final String WITNESS = "carol";
    private static final int WITNESS_TURN = 2;
    private static final int MEMBERS = 3;

    /** The session timeout of the client on the stalled link. It is short because the sample waits for it to elapse. */
    private static final Duration SHORT_SESSION = Duration.ofSeconds(6);

    private final PrintStream out;
    private final Ledger ledger = new Ledger();

    Quickstart(PrintStream out) {
        this.out = out;
    }

    /** Runs the program. */
    public static void main(String[] args) throws InterruptedException, ExecutionException {
        System.getProperties().putIfAbsent("logback.configurationFile", "quickstart-logback.xml");
        if (args.length == 2 && args[0].equals("--connect")) {
            new Quickstart(System.out).runOn(args[1]);
        } else if (args.length == 0) {
            new Quickstart(System.out).runEmbedded();
        } else {
            throw new IllegalArgumentException("usage: quickstart [--connect host:port,...]");
        }
    }

    void runEmbedded() throws InterruptedException, ExecutionException {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.startEmpty(MEMBERS, options -> options)) {
            out.println("An ensemble of " + MEMBERS + " Baton servers is running at " + ensemble.connectString()
                    + ", each with a log on disk; member " + ensemble.leader().id() + " is the leader");
            run(
                    ensemble.connectString(),
                    ClientOptions.of(ensemble.connectString()),
                    Map.of(UNLUCKY, new ExpiredByTheServer(ensemble), WITNESS, new LeaderKilled(ensemble)));
        }
    }

    void runOn(String servers) throws InterruptedException, ExecutionException {
        String first = servers.split(",", 2)[0];
        int colon = first.lastIndexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException("'" + first + "' is not host:port");
        }
        try (StalledLink link = new StalledLink(first.substring(0, colon), portOf(first.substring(colon + 1)))) {
            out.println(
                    "Using the ensemble at " + servers + "; " + UNLUCKY + " reaches it over a link that will stall");
            run(
                    servers,
                    ClientOptions.of(link.connectString()).withSessionTimeout(SHORT_SESSION),
                    Map.of(UNLUCKY, new CutOffByTheNetwork(link)));
        }
    }

    /** Parses a port, which may be followed by a chroot. */
    private static int portOf(String text) {
        return Integer.parseInt(text.split("/", 2)[0]);
    }

    private void run(String servers, ClientOptions optionsOfUnlucky, Map<String, Fault> faults)
            throws InterruptedException, ExecutionException {
        Story story = new Story(out);
        CountDownLatch cutOff = new CountDownLatch(1);
        long start = System.nanoTime();
        out.println(NAMES.size() + " workers, each with its own session, take turns writing to a ledger, " + TURNS
                + " times each.");
        out.println();
        ExecutorService threads = Executors.newFixedThreadPool(NAMES.size());
        try {
            List<Future<Void>> workers = new ArrayList<>();
            for (String name : NAMES) {
                workers.add(threads.submit(new Worker(
                        name,
                        name.equals(UNLUCKY) ? optionsOfUnlucky : ClientOptions.of(servers),
                        TURNS,
                        ledger,
                        story,
                        faults.getOrDefault(name, Fault.NONE),
                        cutOff)));
            }
            for (Future<Void> worker : workers) {
                worker.get();
            }
        } finally {
            threads.shutdownNow();
        }
        summarize(story, (System.nanoTime() - start) / 1e9);
    }

    private void summarize(Story story, double seconds) {
        List<Ledger.Entry> entries = ledger.entries();
        boolean ordered = true;
        for (int i = 1; i < entries.size(); i++) {
            ordered &= entries.get(i - 1).token() < entries.get(i).token();
        }
        int expected = NAMES.size() * TURNS - 1;
        out.println();
        out.println("Summary");
        out.printf(
                "  entries in the ledger   %d of %d, one turn was lost with its session%n", entries.size(), expected);
        out.printf("  tokens                  %s%n", ordered ? "each larger than the one before" : "NOT IN ORDER");
        out.printf("  stale writes refused    %d%n", ledger.refusedCount());
        out.printf("  hand-overs              %s%n", story.handOvers());
        out.printf("  time                    %.1f s%n", seconds);
        if (!ordered || entries.size() != expected || ledger.refusedCount() != 1) {
            throw new IllegalStateException("the ledger does not contain the expected entries");
        }
    }

    /** The leader expires the holder's session, as if it had received nothing from the client for too long. */
    private record ExpiredByTheServer(EmbeddedEnsemble ensemble) implements Fault {
        @Override
        public boolean strikes(int turn) {
            return turn == UNLUCKY_TURN;
        }

        @Override
        public String begin(LockHandle lock) {
            ensemble.awaitServing();
            ensemble.expireSession(lock.sessionId());
            return "is cut off: the server expires its session while it holds the lock";
        }

        @Override
        public void end() {
            // nothing to undo: the client opens a new session automatically
        }
    }

    /** The leader stops while a worker holds the lock. The session survives, and so does the lock. */
    private record LeaderKilled(EmbeddedEnsemble ensemble) implements Fault {
        @Override
        public boolean strikes(int turn) {
            return turn == WITNESS_TURN;
        }

        @Override
        public boolean costsTheLock() {
            return false;
        }

        @Override
        public String begin(LockHandle lock) {
            int killed = ensemble.leader().id();
            long before = System.nanoTime();
            ensemble.member(killed).kill();
            ensemble.awaitServing();
            int next = ensemble.leader().id();
            return String.format(
                    "sees the leader killed, member %d; member %d takes over after %.0f ms",
                    killed, next, (System.nanoTime() - before) / 1e6);
        }

        @Override
        public void end() {
            // nothing to undo: two of three members still form a quorum
        }
    }

    /** The holder's link stalls until the servers have expired its session, and for a moment longer. */
    private record CutOffByTheNetwork(StalledLink link) implements Fault {
        @Override
        public boolean strikes(int turn) {
            return turn == UNLUCKY_TURN;
        }

        @Override
        public String begin(LockHandle lock) {
            link.stall();
            return "is cut off: its network stalls; the servers will expire its session in a few seconds";
        }

        @Override
        public void end() {
            link.heal();
        }
    }
}
