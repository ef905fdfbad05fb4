package dev.baton.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.GeneratedPart;
import dev.baton.server.statemachine.MemoryBudget;
import dev.baton.server.statemachine.MemoryBudget.Share;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each of Apache ZooKeeper's load limits is either an option, or causes a warning that the reference page explains. */
class LimitsPageTest {
    @TempDir
    Path dir;

    @Test
    void listsEveryLimitWithoutEffect() throws IOException {
        GeneratedPart.holds("server-limits.md", "limits", LimitsPageTest.class, table());
    }

    @Test
    void showsTheMemoryBudget() throws IOException {
        MemoryBudget budget = MemoryBudget.of(1L << 30);
        StringBuilder table = new StringBuilder(
                "\n| Use | Share | Floor | Of 1 GiB | When it is used up |\n|---|---:|---:|---:|---|\n");
        for (Share share : Share.values()) {
            List<String> texts = textsOf(share, budget);
            String floor = share.floorPercent() == share.percent() ? "" : share.floorPercent() + "% ";
            table.append("| %s | %d%% | %s| %d MiB | %s |\n"
                    .formatted(texts.get(0), share.percent(), floor, budget.max(share) >> 20, texts.get(1)));
        }
        GeneratedPart.holds("server-limits.md", "memory", LimitsPageTest.class, table + "\n");
    }

    /** Returns what a share is for, and what happens at its limit. */
    private static List<String> textsOf(Share share, MemoryBudget budget) {
        return switch (share) {
            case WORK ->
                List.of(
                        "the JVM, connections, and closing a session",
                        "Closing one session may take %d MiB of 1 GiB, at 512 bytes and the path for each ephemeral znode. Further ones fail with `SYSTEMERROR`."
                                .formatted(budget.transactionBytesMax() >> 20));
            case RECENT_ENTRIES ->
                List.of(
                        "log entries that a slow learner or a slow disk needs, at most 64 MiB",
                        "The leader drops the oldest. A learner that needs them reconnects and is synchronized. A member whose disk is this far behind leaves until it has caught up.");
            case PROPOSALS ->
                List.of(
                        "uncommitted or forwarded writes, at most 16 MiB",
                        "Writes and new sessions [wait](#overload).");
            case QUEUED_REQUESTS ->
                List.of(
                        "requests that wait for their turn",
                        "Each connection may queue only 2 KiB, and a request counts as large from 1 KiB.");
            case LARGE_REQUESTS ->
                List.of(
                        "large requests, normally from 64 KiB",
                        "Further large requests wait, and client addresses take turns. If none gets its turn, the server closes the connections whose uploads fall 4 s behind a rate of 25 kB/s.");
            case SESSIONS ->
                List.of(
                        "sessions, about %d,000 for 1 GiB".formatted(budget.sessionsMax() / 1_000),
                        "The server closes the connection of a new session. Existing sessions can resume.");
            case TREE ->
                List.of("znodes and their ACLs (`treeHeapPercent`)", "Writes that add data fail with `SYSTEMERROR`.");
            case RESERVE ->
                List.of("the reserve of [a full server](#a-full-server)", "Locks and small updates fail too.");
            case WATCHES -> List.of("watches", "The server closes the connection with the most watches.");
            case SNAPSHOTS ->
                List.of(
                        "old state that running snapshots keep",
                        "The server cancels the newest snapshot. It retries after 10 s, or when the learner reconnects.");
            case REPLIES -> List.of("replies and watch events, at most 1.5 GiB", "See below.");
        };
    }

    private static String table() {
        return "\n| Setting | Why it has no effect |\n|---|---|\n" + String.join("\n", UnsupportedKeys.rows()) + "\n\n";
    }

    private List<String> warnings(String key, String value) throws IOException {
        Path file = dir.resolve("zoo.cfg");
        Files.writeString(file, "dataDir=" + dir + "\n" + key + "=" + value + "\n");
        return ConfigLoader.load(file, new Properties(), true).warnings();
    }

    /** The configuration keys and system properties come from the ZooKeeper 3.9 administrator's guide. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "requestThrottleLimit",
                "requestThrottleStallTime",
                "requestThrottleDropStale",
                "requestStaleLatencyCheck",
                "requestStaleConnectionCheck",
                "zookeeper.request_throttle_max_requests",
                "zookeeper.request_throttler.shutdownTimeout",
                "zookeeper.throttledOpWaitTime",
                "largeRequestMaxBytes",
                "largeRequestThreshold",
                "connectionMaxTokens",
                "connectionTokenFillTime",
                "connectionTokenFillCount",
                "connectionFreezeTime",
                "connectionDropIncrease",
                "connectionDropDecrease",
                "connectionDecreaseRatio",
                "zookeeper.connection_throttle_tokens",
                "zookeeper.connection_throttle_weight_enabled",
                "zookeeper.leader.maxConcurrentSnapSyncs",
                "leader.maxConcurrentDiffSyncs",
                "outstandingHandshake.limit",
                "zookeeper.netty.advancedFlowControl.enabled",
                "zookeeper.maxResponseCacheSize",
                "zookeeper.flushDelay",
                "zookeeper.maxBatchSize"
            })
    void warnsWithTheReason(String key) throws IOException {
        assertThat(warnings(key, "10"))
                .singleElement()
                .asString()
                .startsWith("Option " + key + ": has no effect on this server: ")
                .hasSizeGreaterThan(80);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "maxClientCnxns",
                "maxCnxns",
                "clientPortListenBacklog",
                "globalOutstandingLimit",
                "zookeeper.globalOutstandingLimit",
                "netty.server.outstandingHandshake.limit"
            })
    void isAnOption(String key) throws IOException {
        assertThat(warnings(key, "10")).isEmpty();
    }
}
