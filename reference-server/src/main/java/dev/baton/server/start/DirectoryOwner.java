package dev.baton.server.start;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.file.ConfigFiles;
import dev.baton.server.net.Endpoint;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.statemachine.ConfigZnode;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.election.ElectionSettings;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a data directory belongs to the ensemble that the options describe. Without this check, a server with
 * a copied directory would connect to the members listed in the copied data, and would join the ensemble from which the
 * directory was copied.
 */
public final class DirectoryOwner {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryOwner.class);

    private static final String MOVE_ALL = "If the whole ensemble has moved to new addresses, start all members with"
            + " forceMembers=true, and remove the option once they are serving.";

    private DirectoryOwner() {}

    /**
     * Returns the options with reconfiguration disabled if {@code forceMembers} is set. This member's own server
     * entries then take precedence, so the membership cannot be reconfigured until the operator removes that option.
     */
    public static ServerOptions withForcedMembers(ServerOptions options) {
        return options.get(OptionTable.FORCE_MEMBERS) ? options.with(OptionTable.RECONFIG_ENABLED, false) : options;
    }

    /**
     * Checks that the data directories exist if the server must not create them.
     *
     * @throws StorageException if one is missing
     */
    public static void requireDirectories(ServerOptions options) {
        if (options.get(OptionTable.DATA_DIR_AUTOCREATE)) {
            return;
        }
        for (Path dir : List.of(options.dataDir(), options.dataLogDir())) {
            Path files = dir.resolve("version-2");
            if (!Files.isDirectory(files)) {
                throw new StorageException("Directory " + files + " is missing, and datadir.autocreate=false. Check"
                        + " whether its disk is mounted, or create it for a new server.");
            }
        }
    }

    /**
     * Checks that no other process accepts clients at the addresses of this server. Apache ZooKeeper does not lock its
     * data directory. If it were still running, this server's recovery would truncate a log that is being written.
     *
     * @throws IOException if a port is in use
     */
    public static void requireFreePorts(ServerOptions options) throws IOException {
        if (options.hasPlainPort()) {
            requireFree(OptionMapper.clientEndpoint(options));
        }
        Endpoint secure = OptionMapper.secureEndpoint(options);
        if (secure != null) {
            requireFree(secure);
        }
    }

    private static void requireFree(Endpoint endpoint) throws IOException {
        if (failureToBind(endpoint, 0) != null) {
            // The address is not available yet. Startup waits for it later.
            return;
        }
        IOException failure = failureToBind(endpoint, endpoint.port());
        if (failure != null) {
            throw new IOException(
                    "Cannot listen on " + endpoint + ": " + failure.getMessage()
                            + ". If another server uses this port and this data directory, stop it first. The data is"
                            + " unchanged.",
                    failure);
        }
    }

    /** Binds a socket that never listens, so that no client can connect to it. */
    private static @Nullable IOException failureToBind(Endpoint endpoint, int port) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(endpoint.lookUp().getAddress(), port));
            return null;
        } catch (IOException e) {
            return e;
        }
    }

    /**
     * Returns the state of a member that starts with an empty directory although {@code db.autocreate} is false. Such a
     * member is treated as having lost its data, and synchronizes from the other members.
     *
     * @throws StorageException for a standalone server
     */
    public static RecoveredState awaitData(ServerOptions options, RecoveredState empty) {
        if (options.ensembleConfig().isEmpty()) {
            throw new StorageException("There is no data in " + options.dataDir()
                    + ", and db.autocreate=false. Check dataDir, or create an empty file "
                    + options.dataLogDir().resolve("initialize") + " to begin with an empty database.");
        }
        LOG.warn(
                "there is no data in {} and db.autocreate=false: this member is treated as having lost"
                        + " its data, and will not start an empty ensemble",
                options.dataDir());
        return empty.withEnsemble(
                empty.ensemble().withReported(new TreeMap<>(Map.of(options.serverId(), new HistoryEnd(1, 0)))));
    }

    /**
     * Returns the configuration for a member that {@linkplain #awaitData awaits data}. Such a member never starts an
     * empty ensemble, even if no other member has data.
     */
    public static ServerConfig neverBeginningEmpty(ServerConfig config) {
        ZabConfig member = config.ensemble();
        return member == null
                ? config
                : config.withEnsemble(
                        member.withElection(member.election().withEmptyStart(ElectionSettings.EmptyStart.NEVER)));
    }

    /**
     * Returns the recovered state, updated with the ensemble identity that the directory must store from now on.
     *
     * @throws StorageException if the directory belongs to another ensemble, and {@code ensembleName} does not give it
     *     a new identity
     */
    public static RecoveredState check(ServerOptions options, RecoveredState state) throws IOException {
        String name = options.get(OptionTable.ENSEMBLE_NAME);
        EnsembleRecord found = state.ensemble();
        boolean separated = !name.isEmpty() && !name.equals(found.name());
        RecoveredState named = separated ? state.withEnsemble(rename(found, name, state.lastZxid())) : state;
        EnsembleConfig listed = options.ensembleConfig().orElse(null);
        if (listed == null) {
            if (!separated) {
                requireNoOthers(options, state);
            }
            return named;
        }
        if (!separated) {
            requireSameEnsemble(options, listed, state);
        }
        return named.withEnsemble(named.zab().ensemble());
    }

    /**
     * Checks that the data does not belong to an ensemble with other members, which would never see this server's
     * writes.
     */
    private static void requireNoOthers(ServerOptions options, RecoveredState state) {
        EnsembleConfig last = lastKnown(state);
        EnsembleRecord record = state.ensemble();
        // With static membership, Apache ZooKeeper stores the member list in the tree without a version.
        boolean unversioned = last == null && state.currentEpoch() > 0 && record.copiedUpTo() == 0;
        EnsembleConfig known = unversioned ? ConfigZnode.read(state.tree()) : last;
        if (known != null
                && known.members().size() > 1
                && !record.hasStandaloneData()
                && !options.get(OptionTable.FORCE_MEMBERS)) {
            throw new StorageException("The data in " + options.dataDir() + " belongs to an ensemble with the members "
                    + known.members().values()
                    + ", but the configuration of this server names no other member. It would serve alone, and"
                    + " the others would not get its writes. Correct the server entries. To use this data for"
                    + " a standalone server deliberately, set ensembleName to a new name.");
        }
    }

    private static void requireSameEnsemble(ServerOptions options, EnsembleConfig listed, RecoveredState state)
            throws IOException {
        EnsembleConfig known = known(options, state);
        ConfigFiles files = OptionMapper.configFiles(options);
        EnsembleConfig kept = options.get(OptionTable.RECONFIG_ENABLED) ? files.newest() : null;
        if (known == null || !isElsewhere(known, listed)) {
            return;
        }
        // The server entries may just be stale rather than edited: a reconfiguration cannot update a read-only zoo.cfg,
        // so only the dynamic file has the current list. That is possible only if the stored list came from a
        // reconfiguration.
        boolean entriesAreStale = kept != null && !isElsewhere(known, kept) && known.isFromTransaction();
        if (!entriesAreStale) {
            throw new StorageException("The data in " + options.dataDir() + " belongs to an ensemble with the members "
                    + known.members().values() + ", but the server entries name none of these addresses. " + MOVE_ALL
                    + " If the directory is a copy, set ensembleName to a new name, the same on all members of the"
                    + " copy. Otherwise correct the server entries.");
        }
    }

    /** Gives a new identity to data from another ensemble. A new directory gets its identity from its first leader. */
    private static EnsembleRecord rename(EnsembleRecord found, String name, long lastZxid) {
        if (lastZxid == 0 || found.hasStandaloneData()) {
            return found.named(name, found.id(), 0);
        }
        LOG.warn("the data up to 0x{} now belongs to the new ensemble {}", Long.toHexString(lastZxid), name);
        // After a restore, ensembleName is usually unchanged, so also derive the identity from the restore's random ID.
        // Otherwise the members of two successive restores would share an identity and join each other.
        boolean justRestored = found.name().isEmpty() && found.copiedUpTo() == lastZxid;
        return found.named(name, EnsembleId.ofName(justRestored ? name + " " + found.id() : name), lastZxid);
    }

    /**
     * Returns the member list stored in the data if this server would connect to those members, or null if only the
     * server entries apply.
     */
    private static @Nullable EnsembleConfig known(ServerOptions options, RecoveredState state) {
        if (options.get(OptionTable.RECONFIG_ENABLED)) {
            EnsembleConfig last = lastKnown(state);
            return last == null || last.version() == 0 ? null : last;
        }
        EnsembleConfig inForce = state.ensemble().active();
        boolean same = inForce == null
                || inForce.members()
                        .keySet()
                        .equals(options.ensembleConfig().orElseThrow().members().keySet());
        return same ? null : inForce;
    }

    private static @Nullable EnsembleConfig lastKnown(RecoveredState state) {
        EnsembleConfig inTree = ConfigZnode.readOwn(state);
        EnsembleConfig recorded = state.ensemble().active();
        return inTree == null || recorded != null && recorded.version() > inTree.version() ? recorded : inTree;
    }

    private static boolean isElsewhere(EnsembleConfig known, EnsembleConfig listed) {
        return listed.members().values().stream()
                .noneMatch(entry -> known.members().values().stream().anyMatch(other -> isSamePlace(entry, other)));
    }

    private static boolean isSamePlace(EnsembleMember one, EnsembleMember other) {
        return one.addresses().stream()
                .anyMatch(address -> other.addresses().stream().anyMatch(second -> isSamePlace(address, second)));
    }

    private static boolean isSamePlace(Address one, Address other) {
        return one.host().equals(other.host())
                && (one.quorumPort() == other.quorumPort() || one.electionPort() == other.electionPort());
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
        ServerOptions kept = withRecordedMembers(OptionMapper.withKeptMembers(options), configured, state);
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
                    && isSamePlace(entry, other)
                    && entry.hosts().equals(other.hosts())
                    && entry.voter() == other.voter();
            if (!same) {
                LOG.warn(
                        "The option server.{} has no effect, because the members have agreed on another entry. Change it"
                                + " with a reconfiguration. {} option={} agreed={}",
                        id,
                        MOVE_ALL,
                        entry == null ? "none" : entry.text(),
                        other == null ? "none" : other.text());
            }
        }
    }
}
