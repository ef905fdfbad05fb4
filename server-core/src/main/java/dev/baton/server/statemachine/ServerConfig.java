package dev.baton.server.statemachine;

import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.zab.ZabConfig;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a server.
 *
 * @param serverId the top byte of the IDs of sessions created here; 1 on a standalone server
 * @param passwords how the server derives and checks session passwords
 * @param features the operations and checks that the operator can enable or disable
 * @param seed a number that should differ between servers but need not be secret
 * @param ensemble this member's ensemble settings, or null for a standalone server
 */
public record ServerConfig(
        int serverId,
        SessionPasswords passwords,
        SessionPolicy sessions,
        AuthPolicy auth,
        ServerLimits limits,
        ReaperPolicy reaper,
        SnapshotPolicy snapshots,
        Features features,
        long seed,
        @Nullable ZabConfig ensemble) {
    private static final int SERVER_ID_MAX = 254;
    private static final int DEFAULT_TICK_MILLIS = 2_000;

    /**
     * @param extendedTypes whether clients can create TTL nodes
     * @param enforceQuota whether the server enforces hard quotas
     * @param reconfig whether clients may change the configuration of the ensemble
     * @param readOnlyMode whether a member without a leader serves reads to clients that accept read-only mode
     * @param votersMin the minimum number of voters in a new configuration
     * @param leaderServes whether a leader accepts clients when there are other members
     * @param multiAddress whether a reconfiguration may give a member several addresses
     * @param protectRoot whether a new leader removes the ADMIN permission that the root znode grants to everyone
     */
    public record Features(
            boolean extendedTypes,
            boolean enforceQuota,
            boolean reconfig,
            boolean readOnlyMode,
            int votersMin,
            boolean leaderServes,
            boolean multiAddress,
            boolean protectRoot) {
        public static final Features DEFAULTS = new Features(false, false, false);

        private static final int VOTERS_MIN = 2;

        /** Creates features with read-only mode disabled and a minimum of two voters. */
        public Features(boolean extendedTypes, boolean enforceQuota, boolean reconfig) {
            this(extendedTypes, enforceQuota, reconfig, false, VOTERS_MIN, true, false, false);
        }

        /** Returns a copy with read-only mode enabled. */
        public Features withReadOnlyMode() {
            return new Features(
                    extendedTypes, enforceQuota, reconfig, true, votersMin, leaderServes, multiAddress, protectRoot);
        }
    }

    public ServerConfig {
        if (serverId < 0 || serverId > SERVER_ID_MAX) {
            throw new IllegalArgumentException("serverId must be between 0 and 254, but is " + serverId);
        }
    }

    /** Returns the default settings of a standalone server. */
    public static ServerConfig standalone(SessionPasswords passwords) {
        return new ServerConfig(
                1,
                passwords,
                SessionPolicy.ofTick(DEFAULT_TICK_MILLIS),
                AuthPolicy.DEFAULTS,
                ServerLimits.DEFAULTS,
                ReaperPolicy.DEFAULTS,
                SnapshotPolicy.DEFAULTS,
                Features.DEFAULTS,
                1,
                null);
    }

    /** Returns a copy for an ensemble member. The low byte of its server ID becomes the top byte of its session IDs. */
    public ServerConfig withEnsemble(ZabConfig member) {
        return new ServerConfig(
                EnsembleMember.lastByte(member.self()),
                passwords,
                sessions,
                auth,
                limits,
                reaper,
                snapshots,
                features,
                seed,
                member);
    }

    public ServerConfig withSessions(SessionPolicy policy) {
        return new ServerConfig(serverId, passwords, policy, auth, limits, reaper, snapshots, features, seed, ensemble);
    }

    public ServerConfig withAuth(AuthPolicy policy) {
        return new ServerConfig(
                serverId, passwords, sessions, policy, limits, reaper, snapshots, features, seed, ensemble);
    }

    public ServerConfig withLimits(ServerLimits bounds) {
        return new ServerConfig(
                serverId, passwords, sessions, auth, bounds, reaper, snapshots, features, seed, ensemble);
    }

    public ServerConfig withReaper(ReaperPolicy policy) {
        return new ServerConfig(
                serverId, passwords, sessions, auth, limits, policy, snapshots, features, seed, ensemble);
    }

    public ServerConfig withSnapshots(SnapshotPolicy policy) {
        return new ServerConfig(serverId, passwords, sessions, auth, limits, reaper, policy, features, seed, ensemble);
    }

    public ServerConfig withFeatures(Features chosen) {
        return new ServerConfig(serverId, passwords, sessions, auth, limits, reaper, snapshots, chosen, seed, ensemble);
    }

    public ServerConfig withSeed(long value) {
        return new ServerConfig(
                serverId, passwords, sessions, auth, limits, reaper, snapshots, features, value, ensemble);
    }
}
