package dev.baton.server.start;

import dev.baton.server.driver.ServerDriver;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The safety checks for a member whose server entries come from the Helm chart ({@code membershipOwner=helm}).
 *
 * <p>A StatefulSet starts all new pods, or deletes all surplus pods, before it restarts the others with the new list. A
 * change is therefore accepted only if the voters that stay are a majority of both lists. Otherwise the new, empty
 * members would be a quorum by themselves, or the remaining members could lack acknowledged writes. Helm cannot always
 * see the previous size, so each member checks the list that it has stored, and each list that it learns from others.
 */
public final class ChartMembership {
    private static final Logger LOG = LoggerFactory.getLogger(ChartMembership.class);

    private ChartMembership() {}

    static boolean applies(ServerOptions options) {
        return !options.get(OptionTable.MEMBERSHIP_OWNER).isEmpty();
    }

    /**
     * Checks that only the Helm chart can change the membership.
     *
     * @throws InvalidOptionException if reconfiguration is enabled
     */
    static void checkOptions(ServerOptions options) {
        if (applies(options) && options.get(OptionTable.RECONFIG_ENABLED)) {
            throw new InvalidOptionException("Option reconfigEnabled: the Helm chart owns the membership of this"
                    + " ensemble (membershipOwner=helm). Remove the option, and change the chart's value 'members'.");
        }
    }

    /**
     * Checks the member lists in the data directory, and returns the state to start with.
     *
     * @throws StorageException if the change from one of them to the server entries is not safe
     */
    static RecoveredState checkStored(ServerOptions options, RecoveredState state) {
        EnsembleRecord stored = state.ensemble();
        String refusal = refusal(options, stored.active());
        if (refusal == null) {
            refusal = refusal(options, stored.pending());
        }
        if (refusal == null) {
            return state;
        }
        if (state.lastZxid() == Zxid.NONE && state.acceptedEpoch() == 0) {
            // This member has no data and has accepted no epoch, so its stored member list must come from an earlier
            // start that was aborted because of an unsafe change in ensemble size. The ensemble may have grown since,
            // so drop the list and learn it again from the others, like a member with a new disk.
            return state.withEnsemble(stored.withConfigs(null, null));
        }
        throw new StorageException(refusal + " If only this member's volume is left over from an earlier size, and the"
                + " other members are serving, delete its PersistentVolumeClaim and its pod.");
    }

    /**
     * Checks each member list that the running server learns from the others.
     *
     * @param terminate terminates the server with the given reason, if the change from a list is not safe
     */
    public static void checkLearned(ServerOptions options, ServerDriver driver, Consumer<String> terminate) {
        driver.onEnsembleChange(change -> {
            String refusal = refusal(options, change.active());
            if (refusal != null) {
                // Stop before this member joins the ensemble. If it reported ready, the rolling update would go on to
                // restart the other members with the unsafe member list.
                driver.stop();
                LOG.error(refusal);
                terminate.accept("unsafe change of the number of members");
            }
        });
    }

    /**
     * Returns why changing from the given member list to the configured server entries is unsafe, or null if it is
     * safe.
     */
    private static @Nullable String refusal(ServerOptions options, @Nullable EnsembleConfig previous) {
        EnsembleConfig next = options.ensembleConfig().orElse(null);
        if (previous == null || next == null || !applies(options) || options.get(OptionTable.FORCE_MEMBERS)) {
            return null;
        }
        int from = previous.voters().size();
        int to = next.voters().size();
        long staying = previous.voters().stream().filter(next::isVoter).count();
        if (2 * staying > Math.max(from, to)) {
            return null;
        }
        String risk = to > from
                ? "the new, empty members could outvote those that have the data"
                : "acknowledged writes may exist only on the members that are removed";
        String way = Math.min(from, to) == 1
                ? "To grow from one member or shrink to one, restore the data into an ensemble of the new size: see"
                        + " 'Kubernetes' in the runbook."
                : "Then add or remove two members at a time, and let each rollout finish.";
        return "Refusing to change the number of members from " + from + " to " + to + " in one step, because " + risk
                + ". No data has changed. Go back with 'helm rollback', or set members=" + from + ". " + way;
    }
}
