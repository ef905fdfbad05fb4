package dev.baton.cli.main;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.cli.config.Settings;
import dev.baton.cli.config.Terminal;
import dev.baton.cli.output.Printer;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Runs a {@code baton} command line and exits with one of the {@linkplain ExitCode exit codes}. */
public final class BatonMain {
    private BatonMain() {}

    public static void main(String[] args) {
        // System.out would swallow write errors, such as a full disk or a closed pipe.
        PrintWriter out = new PrintWriter(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(new OutputStreamWriter(System.err, StandardCharsets.UTF_8), true);
        if (args.length == 1 && args[0].equals(ClassLoading.OPTION)) {
            ClassLoading.run();
            return;
        }
        Settings settings = Settings.ofProcess();
        escapeSystemErr(settings.terminal());
        int code = run(settings, out, err, args);
        out.flush();
        System.exit(code);
    }

    /** Protects the terminal from the log and from stack traces, which can quote a server's answer. */
    private static void escapeSystemErr(Terminal terminal) {
        System.setErr(new PrintStream(System.err, true, StandardCharsets.UTF_8) {
            // In a subclass, both println(String) and println(Object) call this method.
            @Override
            public void print(@Nullable String text) {
                super.print(Printer.printable(String.valueOf(text), terminal, Terminal.Stream.ERROR));
            }
        });
    }

    /** Runs a command line and returns the exit code. */
    public static int run(Settings settings, PrintWriter out, PrintWriter err, String... args) {
        settings.warnings().forEach(err::println);
        try (BatonCommand baton = new BatonCommand(settings, out, err)) {
            return new CommandTable(out, err).run(baton, args);
        }
    }
}
