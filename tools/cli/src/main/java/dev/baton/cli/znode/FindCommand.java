package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.Interval;
import dev.baton.cli.output.Printer;
import dev.baton.client.BatonClient;
import dev.baton.data.Stat;
import dev.baton.server.backup.ZnodeState;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the znodes in a subtree that match the given conditions. */
@Command(
        name = "find",
        description = {
            "Finds znodes by name, data, size or age.",
            "Prints the paths in a subtree that meet all the given conditions."
        },
        footer = {
            "",
            "Examples:",
            "  baton find /jobs --name 'job-*' --older 7d",
            "  baton find /config --data 'db[0-9]+'"
        })
public final class FindCommand extends ZnodeCommand {
    @Parameters(paramLabel = "PATH", arity = "0..1", description = "Default: /.")
    private String path = ZnodePath.ROOT;

    @Option(
            names = "--name",
            paramLabel = "PATTERN",
            description = "Only znodes whose whole name matches. * matches any text, and ? any character.")
    private String name = "*";

    @Option(
            names = "--data",
            paramLabel = "REGEX",
            description = "Only znodes whose data contains a match for this regular expression.")
    private @Nullable Pattern data;

    @Option(names = "--ephemeral", description = "Only ephemeral znodes.")
    private boolean ephemeral;

    @Option(names = "--larger", paramLabel = "BYTES", description = "Only znodes with more data than this.")
    private long bytes = -1;

    @Option(
            names = "--older",
            paramLabel = "DURATION",
            converter = Interval.Positive.class,
            description = "Only znodes whose data has not changed for this long, such as 30m or 7d.")
    private @Nullable Duration older;

    @Option(names = "--depth", paramLabel = "N", description = "Descend at most N levels below the path.")
    private int depthMax = Subtree.ALL_LEVELS;

    public FindCommand(BatonCommand baton) {
        super(baton);
    }

    @Override
    void run(BatonClient client) throws InterruptedException, IOException {
        Pattern names =
                Pattern.compile(Pattern.quote(name).replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q"));
        long changedBefore =
                older == null ? Long.MAX_VALUE : Instant.now().minus(older).toEpochMilli();
        Subtree.requireZnode(client, path);
        Subtree subtree = new Subtree(client, path, data != null);
        try (Printer.Rows rows = baton.printer().rows()) {
            subtree.walk(depthMax, (node, depth) -> {
                Stat stat = node.stat();
                if (names.matcher(node.path().substring(node.path().lastIndexOf('/') + 1))
                                .matches()
                        && (!ephemeral || stat.ephemeralOwner() != 0)
                        && stat.dataLength() > bytes
                        && stat.mtime() < changedBefore
                        && hasData(node)) {
                    rows.add(node.path(), new TreeMap<>(Map.of("path", node.path(), "stat", ZnodeText.object(stat))));
                }
            });
        }
        subtree.requireComplete();
    }

    private boolean hasData(ZnodeState node) {
        byte[] content = node.data();
        return data == null
                || content != null
                        && data.matcher(new String(content, StandardCharsets.UTF_8))
                                .find();
    }
}
