package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import org.jspecify.annotations.Nullable;

/**
 * A change of the ensemble's configuration, or a proposal of one.
 *
 * @param active the active configuration
 * @param pending a later configuration that is proposed, null if there is none
 * @param byFiles whether each member has its own list of members in a file. That list then contains the addresses. The
 *     two configurations here only define the other voters.
 */
public record EnsembleConfigChange(
        EnsembleConfig active, @Nullable EnsembleConfig pending, boolean byFiles) {}
