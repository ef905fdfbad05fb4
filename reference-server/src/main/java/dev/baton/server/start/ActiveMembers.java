package dev.baton.server.start;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.statemachine.ConfigZnode;
import dev.baton.server.storage.RecoveredState;
import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the member list that a server starts with: its server entries, or a list that a reconfiguration has stored. */
public final class ActiveMembers {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveMembers.class);

    private ActiveMembers() {}

    /**
     * Returns the options with reconfiguration disabled if {@code forceMembers} is set. This member's own server
     * entries then take precedence, so the membership cannot be reconfigured until the operator removes that option.
     */
    public static ServerOptions withForcedMembers(ServerOptions options) {
        return options.get(OptionTable.FORCE_MEMBERS) ? options.with(OptionTable.RECONFIG_ENABLED, false) : options;
    }

    /**
     * Returns the options with the active member list, if a reconfiguration has changed it. That list takes precedence
     * over the configured server entries.
     */
    public static ServerOptions withActiveMembers(ServerOptions options, RecoveredState state) throws IOException {
        EnsembleConfig configured = options.ensembleConfig().orElse(null);
        if (configured == null || !options.get(OptionTable.RECONFIG_ENABLED)) {
            return options;
        }
        if (configured.member(options.serverId()).addresses().stream().anyMatch(Address::isWildcard)) {
            LOG.warn(
                    "The entry server.{} has a wildcard host. With reconfigEnabled=true the members share their entries,"
                            + " so the others may be unable to reach this member. Use its host name, and set"
                            + " quorumListenOnAllIPs=true to listen on all addresses.",
                    options.serverId());
        }
        ServerOptions kept = withRecordedMembers(withKeptMembers(options), configured, state);
        EnsembleConfig inFile = kept.ensembleConfig().orElse(configured);
        if (inFile.version() != 0 && inFile.version() <= state.ensemble().copiedUpTo()) {
            return options;
        }
        EnsembleConfig inTree = ConfigZnode.readOwn(state);
        if (inTree == null || inTree.version() < inFile.version()) {
            warnOfEdits(configured, inFile);
            return kept;
        }
        warnOfEdits(configured, inTree);
        boolean edited =
                inTree.version() == inFile.version() && inTree.members().containsKey(options.serverId());
        return edited ? options.withEnsembleConfig(inTree, options.serverId()) : kept;
    }

    /** Returns the options with the latest stored configuration, if it is later than the configured one. */
    static ServerOptions withKeptMembers(ServerOptions options) throws IOException {
        EnsembleConfig told = options.ensembleConfig().orElse(null);
        if (told == null || !options.get(OptionTable.RECONFIG_ENABLED)) {
            return options;
        }
        EnsembleConfig kept = OptionMapper.configFiles(options).newest();
        if (kept == null || kept.version() <= told.version() || !kept.members().containsKey(options.serverId())) {
            return options;
        }
        return options.withEnsembleConfig(kept, options.serverId());
    }

    /**
     * Returns the options with the member list recorded in the data directory, if that list is newer than the one in
     * the configuration files. If the recorded list came from static configuration and has the same voters as the
     * server entries, the addresses in the server entries are used.
     */
    private static ServerOptions withRecordedMembers(
            ServerOptions kept, EnsembleConfig configured, RecoveredState state) {
        EnsembleConfig recorded = state.ensemble().active();
        if (recorded == null
                || recorded.version()
                        <= kept.ensembleConfig().orElse(configured).version()
                || !recorded.members().containsKey(kept.serverId())) {
            return kept;
        }
        boolean byFiles = !recorded.isFromTransaction();
        boolean sameVoters = QuorumVerifier.of(recorded).equals(QuorumVerifier.of(configured));
        EnsembleConfig inForce = byFiles && sameVoters ? configured.withVersion(recorded.version()) : recorded;
        return kept.withEnsembleConfig(inForce, kept.serverId());
    }

    /** Warns about server entries that differ from the agreed configuration. */
    private static void warnOfEdits(EnsembleConfig configured, EnsembleConfig agreed) {
        if (agreed.version() == 0) {
            return;
        }
        SortedSet<Long> ids = new TreeSet<>(configured.members().keySet());
        ids.addAll(agreed.members().keySet());
        for (long id : ids) {
            EnsembleMember entry = configured.members().get(id);
            EnsembleMember other = agreed.members().get(id);
            boolean same = entry != null
                    && other != null
                    && DataChecks.isSamePlace(entry, other)
                    && entry.hosts().equals(other.hosts())
                    && entry.voter() == other.voter();
            if (!same) {
                LOG.warn(
                        "The option server.{} has no effect, because the members have agreed on another entry. Change it"
                                + " with a reconfiguration. {} option={} agreed={}",
                        id,
                        DataChecks.MOVE_ALL,
                        entry == null ? "none" : entry.text(),
                        other == null ? "none" : other.text());
            }
        }
    }
}
