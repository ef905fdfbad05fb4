package dev.baton.server.statemachine;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import dev.baton.server.watch.WatchManager;
import dev.baton.server.zab.log.Zxid;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@code /zookeeper/config} in line with the active configuration. A reconfiguration transaction updates the
 * znode itself. This class handles the other two cases: a configuration from the members' files, and one that a member
 * learns of before its transaction arrives.
 */
public final class ConfigZnode {
    private final ServerContext context;
    private final WatchManager watches;
    private @Nullable EnsembleConfig current;

    /**
     * The data that the last transaction wrote to the configuration znode, saved when this member overwrites the znode
     * directly, without a transaction.
     */
    private byte @Nullable [] replaced;

    ConfigZnode(ServerContext context, WatchManager watches) {
        this.context = context;
        this.watches = watches;
    }

    /**
     * Activates an ensemble configuration.
     *
     * @param byTransaction whether a transaction that is about to be applied will write it to the configuration znode;
     *     otherwise this method updates the znode
     */
    void use(EnsembleConfig active, boolean byTransaction) {
        current = active;
        if (!byTransaction) {
            refresh();
        }
    }

    /** Updates the configuration znode after the tree has been replaced. */
    void refresh() {
        EnsembleConfig active = current;
        Znode node = context.tree.find(DataTree.CONFIG_PATH);
        if (active == null || node == null) {
            return;
        }
        byte[] text = active.text().getBytes(StandardCharsets.UTF_8);
        byte[] there = node.data();
        boolean known =
                there != null && (Arrays.equals(text, there) || isLogged(node) && hasSameEntries(there, active));
        // Keep a newer configuration found in the tree only if reconfiguration is enabled. Otherwise each member
        // publishes the member list from its own file.
        boolean newer =
                context.config.features().reconfig() && node.storedStat().mzxid() > active.version();
        if (!known && !newer) {
            replaced = isLogged(node) ? there : replaced;
            long epoch = Zxid.epoch(active.version());
            context.tree.configure(text, Zxid.start(epoch), context.wallMillis, watches);
        }
    }

    /**
     * Returns whether the active configuration has not been recorded by a transaction. That happens if an operator has
     * forced a member list, or has edited the configuration files since the last reconfiguration. A member that replays
     * the log would then show the old member list.
     */
    boolean isMissingInHistory(EnsembleConfig active) {
        Znode node = context.tree.find(DataTree.CONFIG_PATH);
        if (node == null) {
            // The configuration znode is missing, which only a faulty leader can cause, so no transaction could update
            // it.
            return false;
        }
        byte[] logged = isLogged(node) ? node.data() : replaced;
        return logged == null ? active.isFromTransaction() : !hasSameEntries(logged, active);
    }

    /**
     * Returns whether the configuration znode was last written by a transaction, rather than directly by this member. A
     * direct write leaves an mzxid whose counter is 0.
     */
    private static boolean isLogged(Znode node) {
        return Zxid.counter(node.storedStat().mzxid()) != 0;
    }

    private static boolean hasSameEntries(byte[] data, EnsembleConfig config) {
        try {
            return parse(data).hasSameEntries(config);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /**
     * Returns the last configuration in the history of a tree. Returns null if there is no readable one, or if it
     * belongs to the ensemble that the data was copied from.
     */
    static @Nullable EnsembleConfig lastLogged(DataTree tree, long copiedUpTo) {
        try {
            return readOwn(tree, copiedUpTo);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Returns the configuration in the recovered tree, or null if there is none or it belongs to another ensemble.
     *
     * @throws IllegalArgumentException if the znode has other data
     */
    public static @Nullable EnsembleConfig readOwn(RecoveredState state) {
        return readOwn(state.tree(), state.ensemble().copiedUpTo());
    }

    private static @Nullable EnsembleConfig readOwn(DataTree tree, long copiedUpTo) {
        EnsembleConfig config = read(tree);
        return config != null && config.version() > copiedUpTo ? config : null;
    }

    /**
     * Returns the configuration in a tree, or null if there is none.
     *
     * @throws IllegalArgumentException if the znode has other data
     */
    public static @Nullable EnsembleConfig read(DataTree tree) {
        Znode node = tree.find(DataTree.CONFIG_PATH);
        byte[] data = node == null ? null : node.data();
        return data == null || data.length == 0 ? null : parse(data);
    }

    private static EnsembleConfig parse(byte[] data) {
        return EnsembleConfig.parse(new String(data, StandardCharsets.UTF_8));
    }
}
