package dev.baton.server.statemachine;

import dev.baton.server.quorum.Membership;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import dev.baton.server.watch.WatchManager;
import dev.baton.server.zab.log.Zxid;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps {@code /zookeeper/config} equal to the active configuration. A transaction that changes the configuration also
 * changes the znode. Two configurations need this class: one from the members' files, and one that a member receives
 * before its transaction.
 */
final class ConfigZnode {
    private final ServerContext context;
    private final WatchManager watches;
    private @Nullable Membership current;

    /** The text that the last transaction gave to the znode, if this member has replaced it. */
    private byte @Nullable [] replaced;

    ConfigZnode(ServerContext context, WatchManager watches) {
        this.context = context;
        this.watches = watches;
    }

    /**
     * Makes this configuration the active one.
     *
     * @param byTransaction whether a transaction that is about to be applied puts it into the tree
     */
    void use(Membership membership, boolean byTransaction) {
        current = membership;
        if (!byTransaction) {
            refresh();
        }
    }

    /** Updates the znode after the tree was replaced. */
    void refresh() {
        Membership membership = current;
        Znode node = context.tree.find(DataTree.CONFIG_PATH);
        if (membership == null || node == null) {
            return;
        }
        byte[] text = membership.text().getBytes(StandardCharsets.UTF_8);
        byte[] there = node.data();
        boolean known = there != null && (Arrays.equals(text, there) || isLogged(node) && haveSameMembers(text, there));
        // Without reconfiguration, each member writes the list of its file, whatever its tree contained.
        boolean newer =
                context.config.features().reconfig() && node.storedStat().mzxid() > membership.version();
        if (!known && !newer) {
            replaced = isLogged(node) ? there : replaced;
            long epoch = Zxid.epoch(membership.version());
            context.tree.configure(text, Zxid.start(epoch), context.wallMillis, watches);
        }
    }

    /**
     * Returns whether the history lacks the active configuration. This is so if an operator has forced a list of members,
     * or has changed it in the files after a transaction. A member that replays the history would show the former one.
     */
    boolean isMissingInHistory(Membership active) {
        Znode node = context.tree.find(DataTree.CONFIG_PATH);
        byte[] logged = node != null && isLogged(node) ? node.data() : replaced;
        return logged == null
                ? Zxid.counter(active.version()) != 0
                : !haveSameMembers(logged, active.text().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether a transaction has written the znode. Otherwise the zxid of its last change has no counter. */
    private static boolean isLogged(Znode node) {
        return Zxid.counter(node.storedStat().mzxid()) != 0;
    }

    private static boolean haveSameMembers(byte[] one, byte[] other) {
        return Objects.equals(membersIn(one), membersIn(other));
    }

    private static @Nullable Membership membersIn(byte[] text) {
        Membership read = TxnMembershipCodec.INSTANCE.parse(new String(text, StandardCharsets.UTF_8));
        return read == null ? null : TxnMembershipCodec.INSTANCE.withVersion(read, 0);
    }
}
