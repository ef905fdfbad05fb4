package dev.baton.cli;

import dev.baton.cli.config.Terminal;
import dev.baton.cli.config.Terminal.Stream;
import dev.baton.cli.output.Printer;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prints watch events as ZooKeeper's shell does. */
public final class EventPrinter implements Watcher {
    private final Terminal terminal;
    private volatile Consumer<String> printer;
    private volatile boolean enabled = true;
    private volatile @Nullable WatchedEvent lastEvent;

    EventPrinter(Terminal terminal, Output output) {
        this.terminal = terminal;
        this.printer = output::printLine;
    }

    /** Sets the printer for watch events, so that they do not garble the line that the operator is typing. */
    public void setPrinter(Consumer<String> lines) {
        printer = text -> lines.accept(Printer.printable(text, terminal, Stream.OUTPUT));
    }

    /** Sets whether watch events are printed. */
    public void setEnabled(boolean newEnabled) {
        enabled = newEnabled;
    }

    @Override
    public void onEvent(WatchedEvent event) {
        // Print an event only once if several watches report the same change. Servers before 3.9 send no zxid to detect
        // that by, so all their events are printed.
        boolean isRepeated = event.zxid() > 0 && event.equals(lastEvent);
        lastEvent = event;
        if (enabled && !isRepeated) {
            StringBuilder type = new StringBuilder();
            for (String word : event.type().name().split("_", -1)) {
                type.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
            }
            printer.accept("\nWATCHER::\n\nWatchedEvent state:SyncConnected type:" + type + " path:" + event.path()
                    + " zxid: " + event.zxid());
        }
    }
}
