package dev.baton.recipes.lock;

import dev.baton.testing.harness.BackEnd;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A Python process that uses a kazoo lock. {@code kazoo/lock.py} defines its commands. This class is not thread-safe.
 */
public final class Kazoo implements AutoCloseable {
    private static final String PYTHON = "/usr/bin/python3";
    private static final long ANSWER_SECONDS_MAX = 60;

    private final Process process;
    private final PrintWriter words;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    private Kazoo(Process process) {
        this.process = process;
        this.words = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        Thread reader = new Thread(this::read, "kazoo-answers");
        reader.setDaemon(true);
        reader.start();
    }

    /** Returns whether Python and kazoo are installed. The result is cached. */
    public static boolean isInstalled() {
        return Installed.HERE;
    }

    private static final class Installed {
        static final boolean HERE = isFound();
    }

    private static boolean isFound() {
        try {
            Process probe = new ProcessBuilder(PYTHON, "-c", "import kazoo")
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return probe.waitFor(ANSWER_SECONDS_MAX, TimeUnit.SECONDS) && probe.exitValue() == 0;
        } catch (IOException noPython) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Starts a process and returns when its client is connected.
     *
     * @param patterns additional labels that kazoo should recognize before the sequence number in a name
     */
    public static Kazoo lock(BackEnd on, String path, String... patterns) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(PYTHON, script().toString(), on.connectString(), path));
        command.addAll(List.of(patterns));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Kazoo kazoo = new Kazoo(process);
        String first = kazoo.answer();
        if (!first.equals("ready")) {
            throw new IllegalStateException("kazoo says '" + first + "'");
        }
        return kazoo;
    }

    private static Path script() {
        try {
            return Path.of(Objects.requireNonNull(Kazoo.class.getResource("/kazoo/lock.py"))
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private void read() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                answers.add(line);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            answers.add("ended");
        }
    }

    /** Sends a command and does not wait for the reply. */
    public void say(String word) {
        words.println(word);
    }

    /** Returns whether there is no unread reply from the process. */
    public boolean isSilent() {
        return answers.isEmpty();
    }

    /**
     * Returns the next reply, or the string {@code "ended"} once kazoo's output is closed. Throws if no reply arrives
     * in time.
     */
    public String answer() throws InterruptedException {
        String answer = answers.poll(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        if (answer == null) {
            throw new IllegalStateException("kazoo does not answer");
        }
        return answer;
    }

    /** Sends a command and waits for the reply. */
    public String ask(String word) throws InterruptedException {
        say(word);
        return answer();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
