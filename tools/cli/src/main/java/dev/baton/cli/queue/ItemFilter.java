package dev.baton.cli.queue;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.recipes.queue.DeadLetter;
import dev.baton.recipes.queue.FailedItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select among dead letters or the items that are being retried. An item must match all of them. */
final class ItemFilter {
    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "Select the item with this ID. Can be repeated. Default: all.")
    List<String> ids = new ArrayList<>();

    @Option(names = "--key", paramLabel = "KEY", description = "Select the tasks with exactly this key.")
    private @Nullable String key;

    @Option(names = "--key-prefix", paramLabel = "TEXT", description = "Select the tasks whose keys begin with this.")
    private @Nullable String keyPrefix;

    @Option(names = "--error", paramLabel = "TEXT", description = "Select the items whose last error contains this.")
    private @Nullable String error;

    /** Returns whether any option is given. An empty one would select everything, and is likely an unset variable. */
    boolean isGiven() {
        if (ids.contains("") || Stream.of(key, keyPrefix, error).anyMatch(""::equals)) {
            throw new CommandException(ExitCode.USAGE, "A filter must not be empty. Omit it to select all items.");
        }
        return !ids.isEmpty() || Stream.of(key, keyPrefix, error).anyMatch(Objects::nonNull);
    }

    boolean matches(FailedItem<?> item) {
        String itemKey = item.key().orElse("");
        return (ids.isEmpty()
                        || ids.contains(item.id())
                        || (item instanceof DeadLetter<?> letter && ids.contains(DeadLetters.referenceOf(letter))))
                && (key == null || itemKey.equals(key))
                && (keyPrefix == null || itemKey.startsWith(keyPrefix))
                && (error == null || item.lastError().contains(error));
    }
}
