package dev.baton.server.prepare;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;

/** The state of the ensemble against which the server checks a reconfiguration. */
public interface EnsembleView {
    /** Returns the active configuration. */
    EnsembleConfig ensembleConfig();

    /** Returns whether another configuration is already proposed. */
    boolean isReconfiguring();

    /** Returns whether a quorum of {@code next} is connected and has everything that is committed. */
    boolean isQuorumSynced(QuorumVerifier next);
}
