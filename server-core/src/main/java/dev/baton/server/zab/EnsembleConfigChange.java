package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import org.jspecify.annotations.Nullable;

/**
 * A committed or proposed change to the ensemble configuration.
 *
 * @param active the active configuration
 * @param pending a later, proposed configuration, or null if there is none
 * @param byFiles whether each member reads the member list from its own file. If so, the addresses come from that file,
 *     and the two configurations here only determine the other voters.
 */
public record EnsembleConfigChange(
        EnsembleConfig active, @Nullable EnsembleConfig pending, boolean byFiles) {}
