package dev.baton.server.options;

import dev.baton.data.InternalApi;
import dev.baton.server.statemachine.MemoryBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of the server. Those for clients' TLS and authentication are in {@link SecurityOptions} and
 * {@link AuthOptions}. Those for members are in {@link PeerOptions}, and those for HTTP and metrics in
 * {@link AdminOptions}. The names, units and defaults are those of {@code zoo.cfg} in Apache ZooKeeper.
 * {@link ServerOption#description()} explains each option and notes where the default differs. The documentation and
 * {@code --print-config} use this table.
 */
@InternalApi
public final class OptionTable {
    private static final List<ServerOption<?>> ROWS = new ArrayList<>();
    private static final int KIB_PER_GIB = 1 << 20;
    private static final int MILLIS_PER_DAY = 86_400_000;

    // Addresses and directories

    public static final ServerOption<Path> DATA_DIR = row(
            "dataDir",
            OptionType.paths(),
            Path.of("data"),
            "Directory for snapshots, and for the transaction log unless dataLogDir is set. The"
                    + " server creates the directory if it is missing.");
    public static final ServerOption<String> DATA_LOG_DIR = row(
            "dataLogDir",
            OptionType.optionalDirectories("the path of a directory, or empty to use dataDir"),
            "",
            "Directory for the transaction log. A separate disk gives the most consistent write latency.");
    public static final ServerOption<Integer> CLIENT_PORT =
            row("clientPort", OptionType.exactInts(0, 65_535, ""), 2181, "TCP port for clients. 0 picks a free port.");
    public static final ServerOption<String> CLIENT_PORT_ADDRESS = row(
            "clientPortAddress",
            OptionType.texts("a host name or address, or empty for all addresses"),
            "",
            "Address on which the server accepts clients.");
    public static final ServerOption<Integer> LISTEN_BACKLOG = row(
            "clientPortListenBacklog",
            OptionType.ints(-1, 65_535, "connections"),
            -1,
            "Number of connections that the operating system queues before the server accepts them. With -1"
                    + " the operating system decides.");

    // Time

    public static final ServerOption<Integer> TICK_TIME = row(
            "tickTime",
            OptionType.exactInts(1, MILLIS_PER_DAY, "milliseconds"),
            3000,
            "Length of a tick, the unit of the other timeouts. Sessions expire on tick boundaries.");
    public static final ServerOption<Integer> MIN_SESSION_TIMEOUT = row(
            "minSessionTimeout",
            sessionTimeouts(1),
            -1,
            "Shortest session timeout that the server grants. -1 means 2 ticks.");
    public static final ServerOption<Integer> MAX_SESSION_TIMEOUT = row(
            "maxSessionTimeout",
            sessionTimeouts(null),
            -1,
            "Longest session timeout that the server grants. -1 means 20 ticks.");
    public static final ServerOption<Integer> INIT_LIMIT = row(
            "initLimit",
            OptionType.ints(1, 100_000, "ticks"),
            10,
            "Ensembles: how long joining a leader may go without progress if either member runs Apache ZooKeeper."
                    + " Up to 30 seconds, it also limits repeated attempts between Baton members, and how long a new"
                    + " ensemble waits for missing members.");
    public static final ServerOption<Integer> SYNC_LIMIT = row(
            "syncLimit",
            OptionType.ints(1, 100_000, "ticks"),
            5,
            "Ensembles: how long the leader and another member may go without hearing from each"
                    + " other, how long an acknowledgment may take, and how long the first attempt to join a leader may go"
                    + " without progress.");

    public static final ServerOption<Integer> LEADER_TIMEOUT = row(
            "leaderTimeout",
            OptionType.exactInts(100, Integer.MAX_VALUE, "ms"),
            2_000,
            "Ensembles: how long a voter waits for a silent Baton leader before it elects another one; at most syncLimit."
                    + " A longer pause of the leader causes an election. Use the same value on all members.");

    // Ensembles

    public static final ServerOption<Integer> ELECTION_ALG = row(
            "electionAlg",
            OptionType.exactInts(3, 3, ""),
            3,
            "Ensembles: leader election algorithm. Only 3 is supported.");
    public static final ServerOption<String> PEER_TYPE = row(
            "peerType",
            OptionType.oneOfIgnoringCase("participant", "observer"),
            "participant",
            "Ensembles: role of this member. If its server entry specifies a different role, the"
                    + " entry takes precedence and the server logs a warning.");
    public static final ServerOption<Boolean> STANDALONE_ENABLED = row(
            "standaloneEnabled",
            OptionType.flags(),
            true,
            "Whether a configuration with a single server entry starts a standalone server. Otherwise it"
                    + " starts an ensemble with one member.");
    public static final ServerOption<String> DYNAMIC_CONFIG_FILE = row(
            "dynamicConfigFile",
            OptionType.optionalFiles(),
            "",
            "Ensembles: file with the server, group and weight entries, if they are not in the main file.");
    public static final ServerOption<Boolean> RECONFIG_ENABLED = row(
            "reconfigEnabled",
            OptionType.flags(),
            false,
            "Ensembles: whether the reconfig operation can change the membership at run time. All"
                    + " members need the same value.");
    public static final ServerOption<String> MEMBERSHIP_OWNER = property(
            "membershipOwner",
            "baton.membershipOwner",
            OptionType.oneOf("", "helm"),
            "",
            "Ensembles: the Helm chart sets this to helm. The member then refuses"
                    + " reconfigEnabled=true, and server entries that do not keep a majority of both the old"
                    + " and the new voters. A new ensemble starts only when all voters are running.");
    public static final ServerOption<Boolean> MOVE_LEADER_ON_STOP = property(
            "moveLeaderOnStop",
            "baton.moveLeaderOnStop",
            OptionType.flags(),
            false,
            "Ensembles: whether a leader hands over its leadership before a graceful shutdown, which avoids an election."
                    + " It waits at most 3 seconds for the new leader.");
    public static final ServerOption<String> ENSEMBLE_NAME = property(
            "ensembleName",
            "baton.ensembleName",
            OptionType.texts("any text without line breaks, the same on all members, or empty"),
            "",
            "Ensembles: gives a copy of the data directory of another ensemble a new identity. The"
                    + " server entries then override the membership stored in the data. All members of the"
                    + " copy need the same name. A standalone server needs it to start with the data of a member.");
    public static final ServerOption<Boolean> JOIN_UNLISTED = property(
            "joinUnlisted",
            "baton.joinUnlisted",
            OptionType.flags(),
            false,
            "Ensembles: whether a server without data may join an ensemble whose members have no entry for it, and"
                    + " receive all data. Set it only on a new member. reconfigEnabled=true allows that too.");
    public static final ServerOption<Boolean> FORCE_MEMBERS = property(
            "forceMembers",
            "baton.forceMembers",
            OptionType.flags(),
            false,
            "Ensembles: whether this member's server entries take effect immediately, without a"
                    + " quorum of the previous members, and whether members that have lost data count in an"
                    + " election until this member first serves. Use it only if members are permanently lost. Data"
                    + " that only they have is lost. It applies again at each start, so remove it afterwards. While it is set, reconfigEnabled has no effect.");
    public static final ServerOption<Integer> CONNECT_TO_LEADER_LIMIT = row(
            "connectToLearnerMasterLimit",
            OptionType.ints(0, 100_000, "ticks"),
            0,
            "Ensembles: timeout for connecting to the leader. 0 means initLimit.");
    public static final ServerOption<Integer> CONNECT_TIMEOUT = row(
            "cnxTimeout",
            OptionType.ints(1, MILLIS_PER_DAY, "milliseconds"),
            5000,
            "Ensembles: timeout for a connection to the election port of another member.");
    public static final ServerOption<Boolean> TCP_KEEP_ALIVE = row(
            "tcpKeepAlive",
            OptionType.propertyFlags(),
            false,
            "Ensembles: whether to enable TCP keepalive on election connections, so that firewalls"
                    + " do not drop them while they are idle. Either way, members replace a dropped connection"
                    + " in the next election.");
    public static final ServerOption<Integer> ELECTION_PORT_BIND_RETRY = row(
            "electionPortBindRetry",
            withDefaultBelow(0, OptionType.propertyInts(0, 100_000, "attempts")),
            3,
            "Ensembles: number of attempts to bind the quorum and election ports at startup, one per"
                    + " second. 0 means no limit.");
    public static final ServerOption<Boolean> QUORUM_LISTEN_ON_ALL_IPS = row(
            "quorumListenOnAllIPs",
            OptionType.flags(),
            false,
            "Ensembles: whether the quorum and election ports accept connections on all addresses."
                    + " Otherwise they use the address of the server entry.");
    public static final ServerOption<Boolean> MULTI_ADDRESS = row(
            "multiAddress.enabled",
            OptionType.flags(),
            false,
            "Ensembles: whether a server entry may have several addresses, one for each network."
                    + " Connections between members then fail over if a network fails. Set it on all members.");
    public static final ServerOption<Boolean> LEADER_SERVES = row(
            "leaderServes",
            OptionType.yesOrNo(true),
            true,
            "Ensembles: whether this member accepts clients while it is the leader. If set to no,"
                    + " clients connect to the other members. Admin commands still work.");
    public static final ServerOption<Integer> OBSERVER_MASTER_PORT = row(
            "observerMasterPort",
            withDefaultBelow(0, OptionType.exactInts(0, 65_535, "")),
            0,
            "Ensembles: port on which a follower serves observers. An observer with this option"
                    + " connects to this port of a follower instead of the leader. 0 means none.");
    public static final ServerOption<Boolean> LOCAL_SESSIONS = row(
            "localSessionsEnabled",
            OptionType.flags(),
            false,
            "Ensembles: whether a new session is local, that is, known only to the member that the"
                    + " client is connected to. This saves two transactions per session. All members need the"
                    + " same value.");
    public static final ServerOption<Boolean> LOCAL_SESSIONS_UPGRADING = row(
            "localSessionsUpgradingEnabled",
            OptionType.flags(),
            false,
            "Ensembles: whether a local session becomes a global session when its client creates an"
                    + " ephemeral znode. Otherwise the server rejects the request.");
    public static final ServerOption<String> SESSION_SECRET = property(
            "sessionSecret",
            "baton.sessionSecret",
            OptionType.secrets(16, " that is the same on all members"),
            "",
            "Ensembles of Baton servers only: secret from which the members derive session"
                    + " passwords. If it is empty, the members use Apache ZooKeeper's formula, which any"
                    + " client can compute.");
    public static final ServerOption<String> SESSION_SECRET_PATH = property(
            "sessionSecretPath",
            "baton.sessionSecretPath",
            OptionType.optionalFiles(),
            "",
            "File that contains the session secret. It overrides sessionSecret. The server reads it" + " at startup.");

    // Limits

    public static final ServerOption<Integer> MAX_CLIENT_CNXNS = row(
            "maxClientCnxns",
            OptionType.ints(0, 1_000_000, "connections"),
            60,
            "Maximum number of connections from one address. 0 means no limit.");
    public static final ServerOption<Integer> MAX_CNXNS = row(
            "maxCnxns",
            OptionType.propertyInts(0, 10_000_000, "connections"),
            0,
            "Maximum number of connections in total. 0 means no limit.");
    public static final ServerOption<Integer> FRAME_BYTES_MAX = property(
            "jute.maxbuffer",
            "jute.maxbuffer",
            OptionType.propertyInts(1024, 64 << 20, "bytes"),
            0xFFFFF,
            "Maximum size of a request. Clients have the same limit for replies and need the same value.");
    public static final ServerOption<Integer> GLOBAL_OUTSTANDING_LIMIT = row(
            "globalOutstandingLimit",
            OptionType.propertyInts(1, 1_000_000, "requests"),
            1000,
            "Number of outstanding requests on one connection at which the server stops reading from it.");
    public static final ServerOption<Integer> HANDSHAKE_TIMEOUT = property(
            "handshakeTimeout",
            "baton.handshakeTimeout",
            OptionType.exactInts(100, MILLIS_PER_DAY, "milliseconds"),
            10_000,
            "How long a client may take to send its session request after connecting, before the"
                    + " server closes the connection.");

    // Data tree

    public static final ServerOption<Integer> TREE_HEAP_PERCENT = property(
            "treeHeapPercent",
            "baton.treeHeapPercent",
            OptionType.exactInts(1, 100, "percent"),
            MemoryBudget.Share.TREE.percent(),
            "Share of the heap that znodes may use. Beyond it, the leader refuses writes that add"
                    + " data. Above the default, the shares no longer fit in the heap, and clients can exhaust it.");
    public static final ServerOption<Boolean> EXTENDED_TYPES = row(
            "extendedTypesEnabled",
            OptionType.propertyFlags(),
            true,
            "Whether clients can create znodes with a time to live. In Apache ZooKeeper the default" + " is false.");
    public static final ServerOption<Boolean> ENFORCE_QUOTA = row(
            "enforceQuota",
            OptionType.propertyFlags(),
            false,
            "Whether the server enforces quotas. It rejects writes above a hard quota and logs a"
                    + " warning above a soft quota. If false, it only tracks usage.");
    public static final ServerOption<Boolean> READ_ONLY_MODE = property(
            "readonlymode.enabled",
            "readonlymode.enabled",
            OptionType.propertyFlags(),
            false,
            "Whether a member without a leader serves reads to clients that allow read-only mode."
                    + " The data may be stale.");
    public static final ServerOption<Boolean> SKIP_ACL = row(
            "skipACL", OptionType.yesOrNo(false), false, "Whether the server skips all access checks. This is unsafe.");
    public static final ServerOption<Boolean> DIGEST_ENABLED = row(
            "DigestAuthenticationProvider.enabled",
            OptionType.propertyFlags(),
            true,
            "Whether clients and operators can authenticate with the digest scheme, including as the" + " super user.");
    public static final ServerOption<String> SUPER_DIGEST = row(
            "DigestAuthenticationProvider.superDigest",
            OptionType.passwords("user:base64-digest, or empty for no super user"),
            "",
            "Digest of the super user. A client that authenticates with it bypasses all ACL checks."
                    + " The 'baton digest' command prints it.");
    public static final ServerOption<String> SUPER_PASSWORD_PATH = row(
            "DigestAuthenticationProvider.superPasswordPath",
            OptionType.optionalFiles(),
            "",
            "File that contains the password of the super user, whose name is then super. It"
                    + " overrides DigestAuthenticationProvider.superDigest. The server reads it at startup.");
    public static final ServerOption<Boolean> PROTECT_ROOT = property(
            "protectRoot",
            "baton.protectRoot",
            OptionType.flags(),
            false,
            "Whether each new leader, or a standalone server at startup, removes the ADMIN permission of world:anyone"
                    + " from the root znode before it accepts writes. Clients can still create and delete top-level"
                    + " znodes, but cannot change its ACL. Only then does the admin port trust the users whom that ACL names. Define a super user first.");
    public static final ServerOption<String> DIGEST_ALGORITHM = row(
            "DigestAuthenticationProvider.digestAlg",
            OptionType.digestAlgorithms(),
            "SHA1",
            "Hash algorithm of the digest scheme. All members need the same value.");
    public static final ServerOption<Long> CONTAINER_CHECK_INTERVAL = property(
            "znode.container.checkIntervalMs",
            "znode.container.checkIntervalMs",
            withDefaultBelow(1L, OptionType.propertyLongs(1, MILLIS_PER_DAY, "milliseconds")),
            60_000L,
            "Interval at which the server deletes empty container znodes and expired znodes. It starts earlier if they"
                    + " pile up.");
    public static final ServerOption<Integer> CONTAINER_MAX_PER_MINUTE = property(
            "znode.container.maxPerMinute",
            "znode.container.maxPerMinute",
            withDefaultBelow(0, OptionType.propertyInts(0, 10_000_000, "znodes")),
            0,
            "Maximum number of container znodes and expired znodes that the server deletes in one"
                    + " minute. 0 means no limit.");
    public static final ServerOption<Long> CONTAINER_MAX_NEVER_USED = property(
            "znode.container.maxNeverUsedIntervalMs",
            "znode.container.maxNeverUsedIntervalMs",
            OptionType.propertyLongs(0, Long.MAX_VALUE, "milliseconds"),
            0L,
            "Age at which the server deletes a container znode that has never had a child. 0 means never.");

    // Transaction log and snapshots

    public static final ServerOption<Boolean> FORCE_SYNC = row(
            "forceSync",
            OptionType.yesOrNo(true),
            true,
            "Whether the server syncs each write to disk before it replies. If set to no, a machine"
                    + " crash can lose acknowledged writes.");
    public static final ServerOption<Long> SLOW_SYNC = property(
            "fsync.warningthresholdms",
            "fsync.warningthresholdms",
            OptionType.propertyLongs(0, MILLIS_PER_DAY, "milliseconds"),
            1_000L,
            "The server logs a warning if the disk takes at least this long to sync the transaction log.");
    public static final ServerOption<Integer> PRE_ALLOC_SIZE = row(
            "preAllocSize",
            OptionType.propertyInts(0, KIB_PER_GIB, "KiB"),
            65_536,
            "Maximum number of KiB that the server preallocates at the end of a log file. With 0,"
                    + " and under heavy load, the file grows with each write.");
    public static final ServerOption<Integer> SNAP_COUNT = row(
            "snapCount",
            OptionType.propertyInts(2, Integer.MAX_VALUE, "transactions"),
            Integer.MAX_VALUE,
            "Maximum number of transactions between two snapshots. Below this limit, the sizes of"
                    + " the log and of the data tree decide when the server takes a snapshot.");
    public static final ServerOption<Long> SNAP_SIZE_LIMIT = row(
            "snapSizeLimitInKb",
            OptionType.propertyLongs(0, Long.MAX_VALUE / 1024, "KiB"),
            0L,
            "Maximum size of the transaction log between two snapshots. 0 means no limit.");
    public static final ServerOption<String> SNAPSHOT_COMPRESSION = row(
            "snapshot.compression.method",
            OptionType.oneOfIgnoringCase("", "gz")
                    .withReplacement((parsed, standard) -> "snappy".equalsIgnoreCase(parsed) ? "gz" : standard),
            "",
            "Compression of new snapshots. The server reads gz and snappy snapshots regardless of" + " this setting.");
    public static final ServerOption<Boolean> SNAPSHOT_TRUST_EMPTY = row(
            "snapshot.trust.empty",
            OptionType.propertyFlags(),
            false,
            "Whether the server starts with transaction logs but without a snapshot. Only an upgrade from a"
                    + " very old server needs this.");
    public static final ServerOption<Boolean> DATA_DIR_AUTOCREATE = row(
            "datadir.autocreate",
            OptionType.propertyFlags(),
            true,
            "Whether the server creates missing data directories. If false, it does not start"
                    + " without them, for example if a disk is not mounted.");
    public static final ServerOption<Boolean> DB_AUTOCREATE = row(
            "db.autocreate",
            OptionType.propertyFlags(),
            true,
            "Whether an empty directory counts as an empty database. If false, it does so only if it"
                    + " contains a file named initialize. Otherwise a member of an ensemble waits for data"
                    + " from the others, and a standalone server does not start.");
    public static final ServerOption<Integer> PURGE_RETAIN_COUNT = row(
            "autopurge.snapRetainCount",
            OptionType.ints(3, Integer.MAX_VALUE, "snapshots"),
            3,
            "Number of snapshots that a purge keeps, together with the later transaction logs.");
    public static final ServerOption<Duration> PURGE_INTERVAL = row(
            "autopurge.purgeInterval",
            OptionType.intervals(100_000),
            OptionType.NO_INTERVAL,
            "Interval between two purges of old snapshots and logs. The first purge runs at startup."
                    + " If it is empty, the server deletes the oldest ones only when the disk is nearly full."
                    + " With 0 it never deletes any.");

    // Administration

    public static final ServerOption<List<String>> FOUR_LETTER_WORDS = row(
            "4lw.commands.whitelist",
            OptionType.words("four-letter words separated by commas, or *"),
            List.of("srvr"),
            "Four-letter words that the server answers. It always answers srvr, and with readonlymode.enabled also isro.");

    public static final ServerOption<Boolean> AUDIT = row(
            "audit.enable",
            OptionType.propertyFlags(),
            false,
            "Whether the server writes an audit log in Apache ZooKeeper's format. It records client"
                    + " writes, failed authentications, closed and expired sessions, admin commands, startup"
                    + " and shutdown. The logger is org.apache.zookeeper.audit.Slf4jAuditLogger.");
    public static final ServerOption<String> AUDIT_FORMAT = row(
            "audit.format",
            OptionType.oneOfIgnoringCase("text", "json"),
            "text",
            "Format of the audit log: text as in Apache ZooKeeper, or one JSON object per line.");
    public static final ServerOption<String> AUDIT_FILE = row(
            "audit.file",
            OptionType.optionalFiles(),
            "",
            "File for the audit log. The server rotates it at 10 MiB and keeps 10 earlier files. If"
                    + " it is empty, audit records go to the server log. An embedded server ignores this option.");

    private OptionTable() {}

    /**
     * Returns a type that accepts positive numbers, and -1 for the default.
     *
     * @param replacement the value to use instead of zero and other negative numbers, or null if they fail startup
     */
    private static OptionType<Integer> sessionTimeouts(@Nullable Integer replacement) {
        return new OptionType<>(
                Integer::valueOf,
                String::valueOf,
                v -> v == -1 || v >= 1 && v <= MILLIS_PER_DAY,
                "an integer from 1 to " + MILLIS_PER_DAY + " (milliseconds), or -1",
                (parsed, standard) ->
                        parsed == null ? null : parsed > 0 ? Integer.valueOf(MILLIS_PER_DAY) : replacement);
    }

    /** Replaces values below the range with the default, since clamping them would change their meaning. */
    private static <T extends Comparable<T>> OptionType<T> withDefaultBelow(T min, OptionType<T> type) {
        return type.withReplacement((parsed, standard) -> parsed == null || parsed.compareTo(min) < 0
                ? standard
                : type.replacement().choose(parsed, standard));
    }

    /**
     * Returns all options in documentation order, including those of {@link AdminOptions}, {@link SecurityOptions},
     * {@link AuthOptions} and {@link PeerOptions}.
     */
    public static List<ServerOption<?>> rows() {
        List<ServerOption<?>> all = new ArrayList<>(ROWS);
        all.addAll(AdminOptions.rows());
        all.addAll(SecurityOptions.rows());
        all.addAll(AuthOptions.rows());
        all.addAll(PeerOptions.rows());
        return List.copyOf(all);
    }

    /** Returns the option with the given key, or null if there is none. */
    public static @Nullable ServerOption<?> find(String key) {
        return rows().stream().filter(row -> row.key().equals(key)).findFirst().orElse(null);
    }

    private static <T> ServerOption<T> row(String key, OptionType<T> type, T defaultValue, String text) {
        return property(key, "zookeeper." + key, type, defaultValue, text);
    }

    private static <T> ServerOption<T> property(
            String key, String property, OptionType<T> type, T defaultValue, String text) {
        ServerOption<T> option = new ServerOption<>(key, property, type, defaultValue, text);
        ROWS.add(option);
        return option;
    }
}
