package dev.baton.server.config;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The Apache ZooKeeper settings that this server does not support. A setting whose effect clients cannot rely on is
 * ignored with a warning, so that existing files work. One that clients do rely on, such as encryption, fails startup.
 * For each throttling setting, the warning explains which limit applies instead.
 */
final class UnsupportedKeys {
    private static final String NO_EFFECT = "has no effect on this server";

    private static final String BECAUSE = NO_EFFECT + ": ";
    private static final String REQUESTS = BECAUSE
            + "the server limits outstanding requests per connection (globalOutstandingLimit) and"
            + " writes overall. When it reaches a limit it stops reading from connections; requests"
            + " never fail for having waited too long";
    private static final String REQUEST_BYTES = BECAUSE
            + "the server limits queued requests and writes in flight to shares of its"
            + " heap. jute.maxbuffer limits a single request";
    private static final String CONNECTIONS = BECAUSE
            + "the server does not limit the rate of new connections. maxClientCnxns and maxCnxns limit their number,"
            + " and localSessionsEnabled avoids their transactions";
    private static final String SYNCS = BECAUSE
            + "a leader sends one snapshot at a time, and it sends log entries only as fast as the"
            + " learner can accept them";
    private static final String FLOW =
            BECAUSE + "the server stops reading from a client that is not reading its replies";
    private static final String CACHES = BECAUSE
            + "the server sends data directly from the data tree, and its cache of long child lists is limited by the heap";
    private static final String BATCHES =
            BECAUSE + "one sync always covers all waiting writes, and the server does not wait for more";
    private static final String HANDSHAKES =
            BECAUSE + "netty.server.outstandingHandshake.limit limits concurrent handshakes";

    /** The throttling settings by key. The documentation lists them in a table. */
    private static final SortedMap<String, String> LIMITS = new TreeMap<>();

    static {
        for (String key : List.of(
                "requestThrottleLimit",
                "requestThrottleStallTime",
                "requestThrottleDropStale",
                "requestStaleConnectionCheck",
                "requestStaleLatencyCheck",
                "request_throttle_max_requests",
                "request_throttle_stall_time",
                "request_throttle_drop_stale",
                "request_stale_connection_check",
                "request_stale_latency_check",
                "request_throttler.shutdownTimeout",
                "requestThrottler.enabled",
                "throttledOpWaitTime",
                "throttled_op_wait_time")) {
            LIMITS.put(key, REQUESTS);
        }
        LIMITS.put("largeRequestMaxBytes", REQUEST_BYTES);
        LIMITS.put("largeRequestThreshold", REQUEST_BYTES);
        for (String key : List.of(
                "connectionMaxTokens",
                "connectionTokenFillTime",
                "connectionTokenFillCount",
                "connectionFreezeTime",
                "connectionDropIncrease",
                "connectionDropDecrease",
                "connectionDecreaseRatio")) {
            LIMITS.put(key, CONNECTIONS);
        }
        LIMITS.put("leader.maxConcurrentSnapSyncs", SYNCS);
        LIMITS.put("leader.maxConcurrentDiffSyncs", SYNCS);
        LIMITS.put("maxConcurrentSnapSyncs", SYNCS);
        LIMITS.put("netty.advancedFlowControl.enabled", FLOW);
        LIMITS.put("maxResponseCacheSize", CACHES);
        LIMITS.put("maxGetChildrenResponseCacheSize", CACHES);
        LIMITS.put("flushDelay", BATCHES);
        LIMITS.put("maxWriteQueuePollTime", BATCHES);
        LIMITS.put("maxBatchSize", BATCHES);
        LIMITS.put("outstandingHandshake.limit", HANDSHAKES);
    }

    private static final String CONNECTION_THROTTLE = "connection_throttle_";

    /**
     * The system properties without the {@code zookeeper.} prefix that Apache ZooKeeper reads, other than those that
     * map to options.
     */
    private static final List<String> BARE_PROPERTIES = List.of(
            "follower.nodelay",
            "leader.closeSocketAsync",
            "leader.nodelay",
            "learner.asyncSending",
            "learner.closeSocketAsync");

    private static final String CLIENTS = BECAUSE + "it only applies to Apache ZooKeeper clients";
    private static final String LOGGING = BECAUSE + "it only applies to Apache ZooKeeper's logging";
    private static final String LOG_VARIABLE = BECAUSE + "only a logback.xml can use it, as a system property";
    private static final String REVERSE_LOOKUP =
            BECAUSE + "the server compares a certificate only with the hosts in the server entries";
    private static final String KERBEROS =
            BECAUSE + "the server logs in to Kerberos with its keytab, and gets a new ticket when it needs one";
    private static final String HTTP = BECAUSE + "each HTTP connection serves one request within fixed limits";
    private static final String LOGIN_CONTEXT =
            BECAUSE + "Apache ZooKeeper reads the name that ends in saslLoginContext";
    private static final String PROVIDER =
            BECAUSE + "the server always uses the JDK's TLS implementation, which has the same protocols and"
                    + " cipher suites";
    private static final String RELOAD = BECAUSE + "the server always reloads changed files for new connections";

    /** The settings that have no effect, mapped to the reason why. */
    private static final Map<String, String> EXPLAINED = Map.ofEntries(
            Map.entry("admin.idleTimeout", HTTP),
            Map.entry("admin.httpVersion", HTTP),
            Map.entry("client.secure", CLIENTS),
            Map.entry(
                    "clientTcpKeepAlive",
                    BECAUSE + "the server closes the connection of a client that has been silent for too long"),
            Map.entry("clientCnxnSocket", CLIENTS),
            Map.entry("disableAutoWatchReset", CLIENTS),
            Map.entry("request.timeout", CLIENTS),
            Map.entry("sasl.client", CLIENTS),
            Map.entry("sasl.client.canonicalize.hostname", CLIENTS),
            Map.entry("sasl.client.username", CLIENTS),
            Map.entry("sasl.clientconfig", CLIENTS),
            Map.entry("server.principal", CLIENTS),
            Map.entry("server.realm", CLIENTS),
            Map.entry("quorum.auth.learner.loginContext", LOGIN_CONTEXT),
            Map.entry("quorum.auth.server.loginContext", LOGIN_CONTEXT),
            Map.entry("quorum.cnxn.threads.size", BECAUSE + "no thread waits for a connection between members"),
            Map.entry("ssl.sslProvider", PROVIDER),
            Map.entry("ssl.quorum.sslProvider", PROVIDER),
            Map.entry("sslQuorumReloadCertFiles", RELOAD),
            Map.entry("client.certReload", RELOAD),
            Map.entry("jmx.log4j.disable", LOGGING),
            Map.entry("jmx.log4j.mbean", LOGGING),
            Map.entry("audit.impl.class", BECAUSE + "audit records go to the log, or to audit.file"),
            Map.entry("ssl.quorum.allowReverseDnsLookup", REVERSE_LOOKUP),
            Map.entry("kerberos.canonicalizeHostNames", KERBEROS),
            Map.entry("kerberos.minReLoginTimeMs", KERBEROS),
            Map.entry("kerberos.shutdownTimeoutMs", KERBEROS),
            Map.entry("kinit", KERBEROS),
            Map.entry("requireKerberosConfig", KERBEROS));

    private static final List<String> IGNORED = List.of(
            "bitHashCacheSize",
            "controllerPort",
            "enableEagerACLCheck",
            "follower.nodelay",
            "follower.skipLearnerRequestToNextProcessor",
            "forceSnapshotSync",
            "forward_learner_requests_to_commit_processor_disabled",
            "intBufferStartingSizeBytes",
            "IPAuthenticationProvider.usexforwardedfor",
            "leaderConnectDelayDuringRetryMs",
            "maxInProcessingDeadWatchers",
            "observerMaster.sizeLimit",
            "oraclePath",
            "quorumCnxnTimeoutMs",
            "test.allowDiscontinuousProposals",
            "testingonly.initialZxid",
            "watcherCleanIntervalInSeconds",
            "watcherCleanThreadsNum",
            "watcherCleanThreshold",
            "syncEnabled",
            "maxTimeToWaitForEpoch",
            "commitLogCount",
            "closeSessionTxn.enabled",
            "digest.enabled",
            "learner.asyncSending",
            "jvm.pause.monitor",
            "jute.maxbuffer.extrasize",
            "observer.syncEnabled",
            "serializeLastProcessedZxid.enabled",
            "serverCnxnFactory",
            "snapshotSizeFactor",
            "snapsync.scheduled",
            "txnLogSizeLimitInKb",
            "watchManagerName",
            "emulate353TTLNodes",
            "ssl.allowReverseDnsLookup",
            "ssl.hostnameVerification",
            "fips-mode");

    /** The TLS settings that protect a port, mapped to the value that matches what this server does. */
    private static final Map<String, String> PROTECTIONS = Map.of(
            "metricsProvider.httpsPort", "",
            "ssl.authProvider", "x509",
            "ssl.clientHostnameVerification", "false",
            "ssl.context.supplier.class", "",
            "ssl.quorum.context.supplier.class", "");

    /** The prefixes of the variables in Apache ZooKeeper's logging configurations. */
    private static final List<String> LOG_VARIABLES =
            List.of("log.", "auditlog.", "tracelog.", "root.logger", "console.threshold");

    private static final List<String> IGNORED_PREFIXES = List.of(
            "admin.",
            "ssl.client.keyStore.",
            "fastleader.",
            "messageTracker.",
            "pathStats.",
            "metricsProvider.",
            "multiAddress.",
            "multiRead.",
            "nio.",
            "netty.",
            "commitProcessor.",
            "learner.",
            "leader.",
            "observer.",
            "quorum.",
            "jvm.pause.",
            "audit.");

    private UnsupportedKeys() {}

    /** Returns whether Apache ZooKeeper reads a system property of this name, and this server does not. */
    static boolean isBareProperty(String name) {
        return BARE_PROPERTIES.contains(name);
    }

    /** Returns whether a logging configuration is expected to use the system property for this key. */
    static boolean isLogVariable(String key) {
        return LOG_VARIABLES.stream().anyMatch(key::startsWith);
    }

    /** Returns whether this setting asks for a protection that this server cannot provide. */
    static boolean isMissingProtection(String key, String value) {
        String provided = PROTECTIONS.get(key);
        return provided != null && !value.isBlank() && !value.trim().equalsIgnoreCase(provided);
    }

    /** Returns the warning for a known setting that has no effect, or null if the setting is unknown. */
    static @Nullable String note(String key) {
        String limit = key.startsWith(CONNECTION_THROTTLE) ? CONNECTIONS : LIMITS.get(key);
        if (limit != null) {
            return limit;
        }
        String reason = EXPLAINED.get(key);
        if (reason != null) {
            return reason;
        }
        if (isLogVariable(key)) {
            return LOG_VARIABLE;
        }
        boolean known = IGNORED.contains(key)
                || PROTECTIONS.containsKey(key)
                || IGNORED_PREFIXES.stream().anyMatch(key::startsWith);
        return known ? NO_EFFECT : null;
    }

    /**
     * Returns the rows of the documentation table of Apache ZooKeeper's throttling settings and why they have no effect
     * here.
     */
    static List<String> rows() {
        SortedMap<String, StringBuilder> keysByReason = new TreeMap<>();
        SortedMap<String, String> all = new TreeMap<>(LIMITS);
        all.put(CONNECTION_THROTTLE + "*", CONNECTIONS);
        all.forEach((key, reason) -> keysByReason
                .computeIfAbsent(reason.substring(BECAUSE.length()), text -> new StringBuilder())
                .append('`')
                .append(key)
                .append("` "));
        return keysByReason.entrySet().stream()
                .map(row -> "| " + row.getValue() + "| " + row.getKey() + " |")
                .toList();
    }
}
