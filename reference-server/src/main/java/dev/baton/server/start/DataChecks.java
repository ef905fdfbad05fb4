package dev.baton.server.start;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.Address;
import dev.baton.server.file.ConfigFiles;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.statemachine.ConfigZnode;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.identity.HistoryEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks that a server may use its data directory. The server and {@code baton doctor} run the same checks. */
public final class DataChecks {
    private static final Logger LOG = LoggerFactory.getLogger(DataChecks.class);

    static final String MOVE_ALL = "If the whole ensemble has moved to new addresses, start all members with"
            + " forceMembers=true, and remove the option once they are serving.";

    private DataChecks() {}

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
     * Checks the recovered state, and returns the state to start with. This method changes no file.
     *
     * @param awaitsData whether the directory is empty although {@code db.autocreate} is false
     * @throws StorageException if the server must not start with this data
     */
    public static RecoveredState check(ServerOptions options, RecoveredState state, boolean awaitsData)
            throws IOException {
        return ChartMembership.checkStored(
                options, checkOwner(options, awaitsData ? awaitData(options, state) : state));
    }

    /**
     * Returns the state of a member that starts with an empty directory although {@code db.autocreate} is false. Such a
     * member is treated as having lost its data, and synchronizes from the other members.
     *
     * @throws StorageException for a standalone server
     */
    private static RecoveredState awaitData(ServerOptions options, RecoveredState empty) {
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
     * Checks that the data belongs to the ensemble that the options describe. Otherwise a server with a copied
     * directory would connect to the members listed in the copy, and join the original ensemble.
     *
     * @return the state with the ensemble identity that the directory must store from now on
     * @throws StorageException if the directory belongs to another ensemble, and {@code ensembleName} does not give it
     *     a new identity
     */
    private static RecoveredState checkOwner(ServerOptions options, RecoveredState state) throws IOException {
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

    static boolean isSamePlace(EnsembleMember one, EnsembleMember other) {
        return one.addresses().stream()
                .anyMatch(address -> other.addresses().stream().anyMatch(second -> isSamePlace(address, second)));
    }

    private static boolean isSamePlace(Address one, Address other) {
        return one.host().equals(other.host())
                && (one.quorumPort() == other.quorumPort() || one.electionPort() == other.electionPort());
    }
}
