package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.znode.ExportFile;
import dev.baton.server.backup.History;
import dev.baton.server.backup.PastTree;
import dev.baton.server.backup.ZnodeState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Reads znodes as of an earlier point in time. */
@Command(
        name = "at",
        description = {"Reads znodes as they were at an earlier time.", "Uses a member's data directory or a backup."},
        footer = {
            "",
            "Examples:",
            "  baton at 5m get /config/timeout --from /var/lib/zookeeper",
            "  baton at 0x100000007 ls / --from /backups/baton-20261220-130000.zip",
            "  baton at 2026-12-20T12:30Z export /config --from /var/lib/zookeeper -o ndjson > config.ndjson"
        })
public final class AtCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Mixin
    private Source source = new Source();

    @Parameters(index = "0", paramLabel = "TIME", description = Moment.HELP)
    private String at = "";

    @Parameters(
            index = "1",
            paramLabel = "get|ls|export",
            description =
                    "What to read. export prints the whole subtree; add -o ndjson to get input for 'baton import'.")
    private Action action = Action.GET;

    @Parameters(index = "2", paramLabel = "PATH")
    private String path = "";

    enum Action {
        GET,
        LS,
        EXPORT
    }

    public AtCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException {
        Moment moment = Moment.parse(baton, at);
        try (History history = source.open(baton.output().progress())) {
            PastTree tree = Source.treeAt(baton, history, moment.zxidIn(history));
            String gap = moment.gapIn(history);
            if (gap != null) {
                baton.output().printNote("Warning: " + gap);
            }
            ZnodeState found = tree.find(path);
            if (found == null) {
                throw new CommandException(ExitCode.NO_ZNODE, "Node did not exist: " + path);
            }
            switch (action) {
                case GET -> baton.printer().print(text(found), object(found));
                case LS -> {
                    List<String> names = tree.children(path);
                    baton.printer().print("[" + String.join(", ", names) + "]", Map.of("children", names));
                }
                case EXPORT -> export(tree.subtree(path).values());
            }
        }
        return ExitCode.OK;
    }

    private void export(Collection<ZnodeState> nodes) throws IOException {
        if (baton.printer().format() == OutputFormat.NDJSON) {
            ExportFile.Writer file = new ExportFile.Writer(baton, true, false);
            for (ZnodeState node : nodes) {
                file.add(node);
            }
            file.end();
            return;
        }
        List<String> lines = new ArrayList<>();
        List<Map<String, @Nullable Object>> objects = new ArrayList<>();
        for (ZnodeState node : nodes) {
            lines.add(node.path() + " " + text(node));
            objects.add(object(node));
        }
        baton.printer().print(String.join("\n", lines), Map.of("znodes", objects));
    }

    private static String text(ZnodeState node) {
        byte[] data = node.data();
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    private static Map<String, @Nullable Object> object(ZnodeState node) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>();
        byte[] data = node.data();
        object.put("path", node.path());
        object.put("data", data == null ? null : text(node));
        object.put("base64", data == null ? null : Base64.getEncoder().encodeToString(data));
        object.put("version", node.stat().version());
        object.put("czxid", BackupCommand.hex(node.stat().czxid()));
        object.put("mzxid", BackupCommand.hex(node.stat().mzxid()));
        object.put("ephemeralOwner", BackupCommand.hex(node.stat().ephemeralOwner()));
        return object;
    }
}
