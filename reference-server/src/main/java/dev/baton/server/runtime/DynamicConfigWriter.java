package dev.baton.server.runtime;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.ConfigFiles;
import dev.baton.server.zab.EnsembleConfigChange;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the ensemble configuration to files for the next start, in Apache ZooKeeper's format. A failed write only logs
 * a warning, since the transaction log contains the configuration too.
 */
public final class DynamicConfigWriter implements Consumer<EnsembleConfigChange> {
    private static final Logger LOG = LoggerFactory.getLogger(DynamicConfigWriter.class);

    private final ConfigFiles files;
    private final long serverId;
    private long activeVersion;

    public DynamicConfigWriter(ConfigFiles files, long serverId, EnsembleConfig started) {
        this.files = files;
        this.serverId = serverId;
        this.activeVersion = started.version();
    }

    @Override
    public void accept(EnsembleConfigChange change) {
        EnsembleConfig active = change.active();
        try {
            keepPending(change.pending());
            if (active.version() > activeVersion) {
                keepActive(active);
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot write the configuration of the ensemble version=0x{} cause={}",
                    Long.toHexString(active.version()),
                    e.toString());
        }
    }

    private void keepPending(@Nullable EnsembleConfig pending) throws IOException {
        if (pending == null) {
            files.withdraw();
        } else {
            files.propose(pending);
        }
    }

    /**
     * Writes the active configuration, unless it does not list this server. In that case the old files are kept,
     * because the server needs its own entry at the next start; the other members then send it the current
     * configuration.
     */
    private void keepActive(EnsembleConfig active) throws IOException {
        activeVersion = active.version();
        EnsembleMember own = active.members().get(serverId);
        LOG.info(
                "active configuration version=0x{} voters={} observers={} member={}",
                Long.toHexString(active.version()),
                active.voters(),
                active.observers(),
                own != null);
        if (own == null) {
            return;
        }
        files.activate(active, own);
    }
}
