package dev.baton.simulation.process;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.zab.EnsembleConfigChange;
import dev.baton.server.zab.ZabConfig;
import org.jspecify.annotations.Nullable;

/**
 * A member's configuration file. The operator writes it while the process is stopped, and the process updates the
 * member list in it during a reconfiguration.
 */
final class ConfigFile {
    private @Nullable ServerConfig written;
    private @Nullable EnsembleConfig active;

    ConfigFile(ServerConfig config) {
        written = config;
    }

    /** Replaces the file, or deletes it if {@code config} is null. */
    void write(@Nullable ServerConfig config) {
        written = config;
        active = null;
    }

    boolean exists() {
        return written != null;
    }

    /** Returns the settings for the next start, or null if there is no file. */
    @Nullable
    ServerConfig read() {
        ServerConfig config = written;
        ZabConfig zab = config == null ? null : config.ensemble();
        if (config == null || zab == null) {
            return config;
        }
        return active == null ? config : config.withEnsemble(zab.withEnsembleConfig(active));
    }

    /**
     * Stores the active list of a reconfiguration. A removed member keeps the last list that includes it, so that it
     * can still start.
     */
    void store(EnsembleConfigChange change, long self) {
        if (change.byFiles()) {
            return;
        }
        EnsembleConfig next = change.active();
        boolean listed = next.members().containsKey(self);
        if (listed && next.version() > (active == null ? 0 : active.version())) {
            active = next;
        }
    }
}
