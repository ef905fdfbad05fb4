package dev.baton.cli.output;

import dev.baton.cli.config.Terminal;
import dev.baton.server.backup.ProgressListener;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows what a command is doing or waiting for. On a terminal, it redraws one line. Otherwise it prints a line when a
 * step turns out to be slow, and repeats it now and then. One thread starts the steps; any thread may end them.
 */
public final class ProgressLine implements ProgressListener {
    private static final long REDRAW_MILLIS = 250;
    private static final long REPEAT_MILLIS = 30_000;

    /** How long a step may take before it appears in a log, or a wait that is normally short appears at all. */
    private static final long QUIET_MILLIS = 3_000;

    private static final String ERASE = "\r\033[K";

    private final PrintWriter err;
    private final Terminal terminal;
    private final AtomicReference<@Nullable Drawing> drawing = new AtomicReference<>();

    /** The width of the terminal, or -1 before the first step. */
    private volatile int columns = -1;

    /**
     * Controls the thread that draws the progress line. Counting down {@code stop} stops the thread, which completes
     * {@code erased} once it has erased the line.
     */
    private record Drawing(String step, CountDownLatch stop, CompletableFuture<Void> erased) {}

    public ProgressLine(PrintWriter err, Terminal terminal) {
        this.err = err;
        this.terminal = terminal;
    }

    /** Returns whether the line is on a terminal. If not, a command need not compute the total amount of work. */
    public boolean isOnTerminal() {
        if (columns < 0) {
            columns = terminal.columns(Terminal.Stream.ERROR);
        }
        return columns > 0;
    }

    @Override
    public void begin(String step, long total, LongSupplier done) {
        show(step, total, done, isOnTerminal() ? 0 : QUIET_MILLIS);
    }

    /** Starts a step whose amount of work is unknown. */
    public void begin(String step) {
        begin(step, 0, () -> 0);
    }

    /** Says immediately what the command is waiting for. A loop can call this repeatedly with the same text. */
    public void waitFor(String what) {
        String step = "Waiting for " + what;
        Drawing current = drawing.get();
        if (current == null || !current.step().equals(step)) {
            show(step, 0, () -> 0, 0);
        }
    }

    /** Starts a wait that is shown only if it lasts unusually long. Does nothing during another step. */
    public void expect(String what) {
        if (drawing.get() == null) {
            show("Waiting for " + what, 0, () -> 0, QUIET_MILLIS);
        }
    }

    private void show(String step, long total, LongSupplier done, long delayMillis) {
        end();
        CountDownLatch stop = new CountDownLatch(1);
        long start = System.nanoTime();
        // A step can quote a server's answer.
        String name = Printer.oneLine(step);
        Supplier<String> text = () -> text(name, total, done.getAsLong(), Duration.ofNanos(System.nanoTime() - start));
        drawing.set(new Drawing(
                step,
                stop,
                CompletableFuture.runAsync(() -> draw(text, delayMillis, stop), ProgressLine::startThread)));
    }

    private static void startThread(Runnable task) {
        Thread thread = new Thread(task, "baton-progress");
        thread.setDaemon(true);
        thread.start();
    }

    /** Finishes the current step and waits until its line is erased. */
    public void end() {
        Drawing last = drawing.getAndSet(null);
        if (last != null) {
            last.stop().countDown();
            last.erased().join();
        }
    }

    private void draw(Supplier<String> text, long delayMillis, CountDownLatch stop) {
        if (delayMillis > 0 && isStoppedWithin(delayMillis, stop)) {
            return;
        }
        if (isOnTerminal()) {
            do {
                String line = text.get();
                // Truncate, because a line that wraps could not be erased.
                write(ERASE + line.substring(0, Math.min(line.length(), columns - 1)));
            } while (!isStoppedWithin(REDRAW_MILLIS, stop));
            write(ERASE);
        } else {
            do {
                write(text.get() + System.lineSeparator());
            } while (!isStoppedWithin(REPEAT_MILLIS, stop));
        }
    }

    private static boolean isStoppedWithin(long millis, CountDownLatch stop) {
        try {
            return stop.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void write(String text) {
        err.print(text);
        err.flush();
    }

    /** Returns the text of the progress line. The remaining time is estimated from the step's average speed so far. */
    static String text(String step, long total, long done, Duration elapsed) {
        if (total <= 0) {
            return step + ": " + text(elapsed.toSeconds()) + " elapsed";
        }
        double part = Math.min(1, (double) done / total);
        String percent = step + ": " + (int) (part * 100) + " %";
        return done <= 0
                ? percent
                : percent + ", " + text((long) Math.ceil(elapsed.toMillis() * (1 - part) / part / 1000)) + " left";
    }

    private static String text(long seconds) {
        return seconds < 120 ? seconds + " s" : seconds / 60 + " min";
    }
}
