package dev.baton.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A process and its descendants. Not thread-safe. */
public final class ProcessTree {
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(20);

    private final @Nullable String mark;

    /** Parents come first, so that a script cannot go on to its next line when its program is stopped. */
    private final Set<ProcessHandle> members = new LinkedHashSet<>();

    /**
     * Creates the tree of the given processes.
     *
     * @param mark an environment variable that only the tree's processes have. On Linux, it identifies those whose parent
     *     has exited. Null to leave these alone
     */
    public ProcessTree(List<ProcessHandle> roots, @Nullable String mark) {
        this.mark = mark;
        members.addAll(roots);
    }

    /** Looks for new processes, and returns whether any process of the tree still runs. */
    boolean isRunning() {
        if (mark != null) {
            ProcessHandle.allProcesses()
                    .filter(process -> procFile(process, "environ").contains(mark + "="))
                    .forEach(members::add);
        }
        addDescendants();
        return !members.isEmpty();
    }

    /** Adds the descendants of the known processes, and forgets those that have exited. */
    void addDescendants() {
        // A zombie counts as alive, and stays forever in a container whose first process does not collect it.
        members.removeIf(
                process -> !process.isAlive() || procFile(process, "status").contains("\nState:\tZ"));
        for (ProcessHandle member : List.copyOf(members)) {
            if (member.parent().filter(members::contains).isEmpty()) {
                member.descendants().forEach(members::add);
            }
        }
    }

    List<ProcessHandle> members() {
        return List.copyOf(members);
    }

    /** Waits for up to five seconds until all processes have exited. An interrupt does not end the wait. */
    void awaitExit(BooleanSupplier isUrgent) {
        long startNanos = System.nanoTime();
        pollWhile(() -> isRunning() && System.nanoTime() - startNanos < GRACE.toNanos() && !isUrgent.getAsBoolean());
    }

    /**
     * Asks all processes to terminate, kills them after five seconds, and waits until they have exited. An interrupt
     * does not end the wait.
     *
     * @param isUrgent whether to kill them without further delay
     * @param notes receives a message if some of them survive
     */
    public void stop(BooleanSupplier isUrgent, Consumer<String> notes) {
        if (isRunning()) {
            members.forEach(ProcessHandle::destroy);
        }
        awaitExit(isUrgent);
        long startNanos = System.nanoTime();
        pollWhile(() -> kill() && System.nanoTime() - startNanos < GRACE.toNanos());
        if (!members.isEmpty()) {
            notes.accept("Waiting for the processes " + members + ", which cannot be killed. They may belong to"
                    + " another user, or wait for a disk.");
            pollWhile(this::kill);
        }
    }

    /** Kills the processes, and returns whether there were any. */
    private boolean kill() {
        boolean running = isRunning();
        members.forEach(ProcessHandle::destroyForcibly);
        return running;
    }

    private static void pollWhile(BooleanSupplier condition) {
        boolean interrupted = false;
        while (condition.getAsBoolean()) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(POLL.toNanos());
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns nothing on other systems than Linux, or if the process has exited or is hidden from this user. */
    private static String procFile(ProcessHandle process, String name) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), name), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }
}
