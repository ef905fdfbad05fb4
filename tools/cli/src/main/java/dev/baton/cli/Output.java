package dev.baton.cli;

import dev.baton.cli.config.Settings;
import dev.baton.cli.config.Terminal.Stream;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.ProgressLine;
import java.io.PrintWriter;

/** The standard output, the standard error and the progress line. A shell shares them with its lines. */
public final class Output {
    private final Settings settings;
    private final PrintWriter out;
    private final PrintWriter err;
    private final ProgressLine progress;
    private final Thread commandThread = Thread.currentThread();

    Output(Settings settings, PrintWriter out, PrintWriter err) {
        this.settings = settings;
        this.out = out;
        this.err = err;
        this.progress = new ProgressLine(err, settings.terminal());
    }

    /** Returns a printer for results that are always in the given format, regardless of {@code --output}. */
    public Printer printer(OutputFormat format) {
        endProgress();
        return new Printer(out, format, settings.terminal(), settings.allowsColors());
    }

    /** Returns the progress line for long-running work. It is erased as soon as the command prints anything else. */
    public ProgressLine progress() {
        return progress;
    }

    /**
     * Makes the progress line name the servers if the command prints nothing for a while from now on. Does nothing on
     * other threads, such as those on which the console answers its visitors.
     */
    public void expectResponse(ServerAccess access) {
        if (Thread.currentThread().equals(commandThread)) {
            progress.expect("a response from " + access.servers());
        }
    }

    /** Erases the progress line, if there is one. */
    public void endProgress() {
        progress.end();
    }

    /** Prints a plain line, regardless of the output format. */
    public void printLine(String text) {
        print(out, Stream.OUTPUT, text + System.lineSeparator());
    }

    /** Prints an informational line that is not part of the result. */
    public void printNote(String text) {
        prompt(text + System.lineSeparator());
    }

    /** Prints a note without ending the line. */
    void prompt(String text) {
        print(err, Stream.ERROR, text);
    }

    private void print(PrintWriter writer, Stream stream, String text) {
        endProgress();
        writer.print(Printer.printable(text, settings.terminal(), stream));
        writer.flush();
    }
}
