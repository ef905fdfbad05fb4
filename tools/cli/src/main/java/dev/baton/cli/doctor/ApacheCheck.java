package dev.baton.cli.doctor;

import dev.baton.server.backup.History;
import dev.baton.server.backup.ZnodeState;
import dev.baton.server.tree.ZnodeLifetime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds what Apache ZooKeeper would lose if it started with the configuration and the data of this server. */
final class ApacheCheck {
    private static final String TTL_SWITCH = "extendedTypesEnabled";
    private static final String DIGEST_SWITCH = "digest.enabled";

    private final Path file;
    private final ServerProcess server;
    private final Map<String, String> options = new HashMap<>();
    private final List<Finding> findings = new ArrayList<>();

    ApacheCheck(Path file, ServerProcess server) {
        this.file = file;
        this.server = server;
    }

    List<Finding> findings() {
        try {
            // Read the options without the running server's system properties, which Apache ZooKeeper would not
            // inherit.
            options.putAll(new ServerProcess(server.directory(), Map.of(), 0).options(file));
            Path data = Path.of(options.getOrDefault("dataDir", "data"));
            Path logs = Path.of(options.getOrDefault("dataLogDir", data.toString()));
            try (History history = History.open(data, logs)) {
                checkZnodes(history.at(history.range().lastZxid()).subtree("/").values());
            }
        } catch (IOException | IllegalArgumentException e) {
            return List.of(Finding.error("data", "Cannot read the data: " + e.getMessage()));
        }
        if (!isOn(DIGEST_SWITCH, true)) {
            findings.add(Finding.error(
                    DIGEST_SWITCH,
                    "Apache ZooKeeper cannot read Baton's snapshots if this is false. Remove it from " + file + "."));
        }
        return findings;
    }

    /**
     * Finds the znodes that Apache ZooKeeper would delete on startup. Unless extended types are enabled, it mistakes
     * each TTL for the ID of an expired session.
     */
    private void checkZnodes(Collection<ZnodeState> parentsFirst) {
        Set<String> lost = new LinkedHashSet<>();
        for (ZnodeState node : parentsFirst) {
            String parent = node.path().substring(0, node.path().lastIndexOf('/'));
            if (ZnodeLifetime.of(node.owner()) == ZnodeLifetime.TTL || lost.contains(parent)) {
                lost.add(node.path());
            }
        }
        if (lost.isEmpty() || isOn(TTL_SWITCH, false)) {
            findings.add(Finding.ok("znodes", "Apache ZooKeeper keeps all " + parentsFirst.size() + " znodes."));
            return;
        }
        findings.add(Finding.error(
                TTL_SWITCH,
                "Apache ZooKeeper would delete these " + lost.size()
                        + " znodes on startup, because they or their ancestors have a TTL. Set " + TTL_SWITCH
                        + "=true in " + file + "."));
        lost.forEach(path -> findings.add(Finding.error("znode", path)));
    }

    private boolean isOn(String option, boolean defaultValue) {
        return Boolean.parseBoolean(
                options.getOrDefault(option, Boolean.toString(defaultValue)).strip());
    }
}
