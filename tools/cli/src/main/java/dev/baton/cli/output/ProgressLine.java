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
import org.jspecify.annotations.Nullable;

/** Shows the current step of a long-running operation on one terminal line. Without a terminal, it prints nothing. */
public final class ProgressLine implements ProgressListener {
    private static final long REDRAW_MILLIS = 250;
    private static final String ERASE = "\r\033[K";

    private final PrintWriter err;
    private final Terminal terminal;
    private final AtomicReference<@Nullable Drawing> drawing = new AtomicReference<>();

    /** The width of the terminal, or -1 before the first step. */
    private int columns = -1;

    /**
     * Controls the thread that draws the progress line. Counting down {@code stop} stops the thread, which completes
     * {@code erased} once it has erased the line.
     */
    private record Drawing(CountDownLatch stop, CompletableFuture<Void> erased) {}

    public ProgressLine(PrintWriter err, Terminal terminal) {
        this.err = err;
        this.terminal = terminal;
    }

    /** Returns whether progress is visible. If not, a command need not compute the total amount of work. */
    public boolean isShown() {
        if (columns < 0) {
            columns = terminal.columns(Terminal.Stream.ERROR);
        }
        return columns > 0;
    }

    @Override
    public void begin(String step, long total, LongSupplier done) {
        end();
        if (isShown()) {
            CountDownLatch stop = new CountDownLatch(1);
            drawing.set(new Drawing(
                    stop, CompletableFuture.runAsync(() -> draw(step, total, done, stop), ProgressLine::startThread)));
        }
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

    private void draw(String step, long total, LongSupplier done, CountDownLatch stop) {
        long start = System.nanoTime();
        try {
            do {
                String text = text(step, total, done.getAsLong(), Duration.ofNanos(System.nanoTime() - start));
                // Truncate, because a line that wraps could not be erased.
                write(ERASE + text.substring(0, Math.min(text.length(), columns - 1)));
            } while (!stop.await(REDRAW_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        write(ERASE);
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
