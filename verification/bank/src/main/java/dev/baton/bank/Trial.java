package dev.baton.bank;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/** Runs the bank with one library and one protection, and freezes tellers while they hold a lock. */
final class Trial {
    private static final int TELLERS = 8;
    private static final int FROZEN_MAX = 4;
    private static final Duration FREEZE = Locks.TIMEOUT.plusSeconds(1);
    private static final Duration PROGRESS_WITHIN = Duration.ofMinutes(2);

    /**
     * The outcome of a trial.
     *
     * @param stopped the deposits that the check or the fence has stopped
     * @param failed the other exceptions, such as that of a transaction that PostgreSQL has aborted
     */
    record Result(long deposits, long stopped, long failed, long staleWrites, long lostDeposits) {}

    /** A teller's process. The thread that freezes it holds {@code turn}. */
    private record TellerProcess(Process process, Path holding, Path log, Lock turn) {}

    private final List<TellerProcess> tellers = new ArrayList<>();

    /** Sends the signals. Starting a process for each would delay them, and spare the start of each critical section. */
    private final Process shell = new ProcessBuilder("sh").start();

    private final PrintStream commands = new PrintStream(shell.getOutputStream(), true, StandardCharsets.US_ASCII);

    private final boolean idleTimeout;

    private Trial(boolean idleTimeout) throws IOException {
        this.idleTimeout = idleTimeout;
    }

    /**
     * Runs a trial, and leaves the tellers' logs in the directory.
     *
     * @param idleTimeout whether PostgreSQL aborts the transaction of a frozen teller
     */
    static Result run(
            Library library, Protection protection, int freezes, boolean idleTimeout, Servers servers, Path directory)
            throws Exception {
        var books = new Books(servers.postgres(), Teller.ACCOUNTS);
        var trial = new Trial(idleTimeout);
        try {
            for (int i = 0; i < TELLERS; i++) {
                trial.startTeller(
                        library, protection, servers, directory.resolve(library + "-" + protection + "-" + i));
            }
            trial.await("a deposit by each teller", () -> books.activeTellers() == TELLERS);
            trial.freezeHolders(freezes);
            TimeUnit.SECONDS.sleep(1); // lets the last frozen tellers finish their deposits
            trial.requireAlive();
        } finally {
            trial.shell.destroy();
            trial.tellers.forEach(
                    teller -> teller.process.destroyForcibly().onExit().join());
        }
        return new Result(
                books.deposits(),
                trial.countLines(Teller.STOPPED),
                trial.countLines(Teller.FAILED),
                books.staleWrites(),
                books.lostDeposits());
    }

    private void startTeller(Library library, Protection protection, Servers servers, Path home) throws IOException {
        Path holding = Files.createDirectories(home).resolve("holding");
        Files.deleteIfExists(holding); // left by an earlier run
        Path log = home.resolve("log");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(BankCommand.SMALL_JVM);
        command.add("-Dlogback.configurationFile=benchmarks-logback.xml");
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Teller.class.getName()));
        command.addAll(List.of(library.name(), protection.name()));
        command.addAll(List.of(servers.postgres(), servers.zooKeeper(), servers.redis(), holding.toString()));
        command.add(Boolean.toString(idleTimeout));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        tellers.add(new TellerProcess(process, holding, log, new ReentrantLock()));
    }

    private void freezeHolders(int freezes) throws Exception {
        var remaining = new AtomicInteger(freezes);
        Callable<Boolean> freezer = () -> {
            while (remaining.getAndDecrement() > 0) {
                await("a lock holder", this::freezeRandomTeller);
            }
            return true;
        };
        ExecutorService threads = Executors.newFixedThreadPool(FROZEN_MAX);
        try {
            for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(FROZEN_MAX, freezer))) {
                done.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Freezes a random teller if it holds a lock at this moment, and returns whether it did. */
    private boolean freezeRandomTeller() {
        TellerProcess teller = tellers.get(ThreadLocalRandom.current().nextInt(TELLERS));
        if (!Files.exists(teller.holding) || !teller.turn.tryLock()) {
            return false;
        }
        try {
            commands.println("kill -STOP " + teller.process.pid());
            pause(Duration.ofMillis(50));
            // The teller may have released its lock just before the signal arrived.
            if (!Files.exists(teller.holding)) {
                return false;
            }
            pause(FREEZE);
            return true;
        } finally {
            commands.println("kill -CONT " + teller.process.pid());
            // Without this pause, the same deposit could be frozen, and counted, a second time.
            pause(Duration.ofMillis(200));
            teller.turn.unlock();
        }
    }

    /** Tests the condition at random intervals, so that a freeze can hit any point of a deposit. */
    private void await(String what, BooleanSupplier condition) throws IOException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            requireAlive();
            if (System.nanoTime() - start > PROGRESS_WITHIN.toNanos()) {
                throw new IllegalStateException("timed out waiting for " + what + "; the first teller printed:\n"
                        + Files.readString(tellers.get(0).log));
            }
            pause(Duration.ofNanos(ThreadLocalRandom.current().nextLong(20_000_000)));
        }
    }

    private void requireAlive() throws IOException {
        for (TellerProcess teller : tellers) {
            if (!teller.process.isAlive()) {
                throw new IllegalStateException("a teller has exited with status " + teller.process.exitValue() + ":\n"
                        + Files.readString(teller.log));
            }
        }
    }

    private static void pause(Duration time) {
        try {
            TimeUnit.NANOSECONDS.sleep(time.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private long countLines(String prefix) throws IOException {
        long count = 0;
        for (TellerProcess teller : tellers) {
            count += Files.readAllLines(teller.log).stream()
                    .filter(line -> line.startsWith(prefix))
                    .count();
        }
        return count;
    }
}
