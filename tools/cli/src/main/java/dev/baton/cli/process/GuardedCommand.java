package dev.baton.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs an external command whose processes must not outlive a lease. */
public final class GuardedCommand {
    /** The exit code of a process that a signal has ended is 128 plus the signal's number. */
    private static final int SIGNALED_MIN = 129;

    private static final int SIGNALED_MAX = 128 + 64;

    /** How much later than the command this process may notice a signal to both, such as Ctrl-C. */
    private static final Duration SIGNAL_DELAY = Duration.ofMillis(300);

    /** The part of the lease that is kept for killing the command. */
    private static final Duration KILL_TIME = Duration.ofMillis(150);

    private static final Duration HEARTBEAT = Duration.ofMillis(500);

    private final Process process;
    private final ProcessTree tree;
    private final Watchdog watchdog;
    private final Supplier<Duration> lease;

    private GuardedCommand(Process process, String mark, Watchdog watchdog, Supplier<Duration> lease) {
        this.process = process;
        this.tree = new ProcessTree(List.of(process.toHandle()), mark);
        this.watchdog = watchdog;
        this.lease = lease;
    }

    /**
     * Runs a command and returns its exit code. If a signal ends it or this thread is interrupted, this method first
     * stops all its processes. A command that exits by itself may leave a daemon behind.
     *
     * @param lease returns how long the command may still run
     * @param notes receives messages for the operator
     */
    public static int run(ProcessBuilder command, Supplier<Duration> lease, Consumer<String> notes) throws IOException {
        // The name is unique rather than the value, so that the marks of nested commands add up.
        String mark =
                "BATON_RUN_" + Long.toHexString(ThreadLocalRandom.current().nextLong());
        command.environment().put(mark, "1");
        try (Watchdog watchdog = new Watchdog(mark, notes);
                GroupSignal signal = new GroupSignal()) {
            GuardedCommand running = new GuardedCommand(command.start(), mark, watchdog, lease);
            if (!running.exitsNormally()) {
                // After Ctrl-C, scripts are already cleaning up, and a second signal would cut that short.
                if (!running.isOutOfTime() && signal.hasArrived()) {
                    running.tree.awaitExit(running::isOutOfTime);
                }
                running.tree.stop(running::isOutOfTime, notes);
            }
            return running.process.onExit().join().exitValue();
        }
    }

    private boolean exitsNormally() {
        try {
            while (!isOutOfTime() && !process.waitFor(heartbeatMillis(), TimeUnit.MILLISECONDS)) {
                tree.addDescendants(); // once their parent has exited, only the mark identifies them
            }
            if (process.isAlive() || process.exitValue() >= SIGNALED_MIN && process.exitValue() <= SIGNALED_MAX) {
                return false;
            }
            if (tree.isRunning()) {
                // A script that traps a signal can exit with any code, before this thread is interrupted.
                Thread.sleep(SIGNAL_DELAY.toMillis());
            }
            return true;
        } catch (InterruptedException e) {
            return false;
        }
    }

    /** Shortens with the lease, so that the watchdog learns of a renewal at the last moment. */
    private long heartbeatMillis() {
        return Math.min(HEARTBEAT.toMillis(), lease.get().toMillis() / 4);
    }

    /** Returns whether the command must be killed now, and tells the watchdog when it must be. */
    private boolean isOutOfTime() {
        Duration left = lease.get().minus(KILL_TIME);
        watchdog.allow(tree, left);
        return left.isNegative();
    }
}
