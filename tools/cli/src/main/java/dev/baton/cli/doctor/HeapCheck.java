package dev.baton.cli.doctor;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ensemble.Ephemerals;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.FourLetterWord;
import dev.baton.cli.net.Problem;
import dev.baton.server.options.OptionTable;
import dev.baton.server.statemachine.MemoryBudget;
import dev.baton.server.statemachine.MemoryBudget.Demand;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.ZnodeLifetime;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the operator which heap Baton needs for the data. It also works with Apache ZooKeeper's files and servers,
 * because a migration would otherwise meet Baton's limits only when the leader is replaced.
 */
final class HeapCheck {
    private static final String NAME = "heap";
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final long MIB = 1 << 20;

    /** Data that fits in this heap needs no advice, even if the server's heap is unknown. */
    private static final long SMALL_HEAP_BYTES = 64 * MIB;

    // The metrics say nothing about paths, so these assume a typical one of 50 characters.
    private static final int PATH_BYTES = 50;
    private static final int WATCHED_PATH_BYTES = 164;
    private static final int WATCH_BYTES = 16;

    private HeapCheck() {}

    /**
     * Compares a demand with a server's heap.
     *
     * @param heapBytes the server's maximum heap, or 0 if it is unknown
     */
    static Finding of(Demand demand, long heapBytes, int treePercent) {
        MemoryBudget budget =
                MemoryBudget.of(heapBytes == 0 ? SMALL_HEAP_BYTES : heapBytes).withTreePercent(treePercent);
        String advice = budget.advice(demand);
        if (!budget.isTight(demand)) {
            return Finding.ok(NAME, advice);
        }
        if (heapBytes == 0) {
            return Finding.warn(
                    NAME,
                    advice
                            + " Make sure that the server has that much, or run 'baton doctor' against the running servers.");
        }
        advice += " " + budget.capacity() + " Increase the heap of all members, or delete znodes.";
        return budget.isExceeded(demand) ? Finding.error(NAME, advice) : Finding.warn(NAME, advice);
    }

    /** Estimates the demand from the metrics of the serving members, and returns the worst result. */
    static Finding of(BatonCommand baton, List<MemberState> members) {
        return members.stream()
                .filter(MemberState::isServing)
                .flatMap(member -> Stream.ofNullable(of(baton, member)))
                .max(Comparator.comparing(Finding::level))
                .orElse(Finding.skipped(
                        NAME,
                        "No server reports its metrics over HTTP or through mntr. Run 'baton doctor' with a server's"
                                + " zoo.cfg to learn which heap the data needs."));
    }

    private static @Nullable Finding of(BatonCommand baton, MemberState member) {
        Map<String, @Nullable Object> values;
        try {
            values = valuesOf(baton, member);
        } catch (IOException | CommandException e) {
            return Finding.skipped(NAME, "Cannot read the metrics of " + member.address() + ": " + Problem.of(e));
        }
        long znodes = number(values, "znode_count");
        if (znodes == 0) {
            return null;
        }
        long treeBytes = znodes
                * DataTree.heapBytesOf("/", ZnodeLifetime.PERSISTENT, number(values, "approximate_data_size") / znodes);
        long watches = number(values, "watch_count");
        long watchBytes = watches * WATCH_BYTES + Math.min(watches, znodes) * WATCHED_PATH_BYTES;
        long sessions = number(values, "global_sessions") + number(values, "local_sessions");
        long heapBytes = number(values, "os.memory.max") * MIB;
        long closingBytes = closingBytes(baton, member, number(values, "ephemerals_count"), sessions);
        int treePercent = (int) number(values, OptionTable.TREE_HEAP_PERCENT.key());
        return of(
                new Demand(treeBytes, watchBytes, sessions, closingBytes),
                heapBytes,
                treePercent == 0 ? OptionTable.TREE_HEAP_PERCENT.defaultValue() : treePercent);
    }

    /** Returns a member's metrics, environment and settings, as far as it reports them. */
    private static Map<String, @Nullable Object> valuesOf(BatonCommand baton, MemberState member) throws IOException {
        Map<String, @Nullable Object> values = new HashMap<>(member.metrics());
        AdminClient admin = member.admin();
        if (admin != null) {
            values.putAll(admin.get("environment"));
            if (!member.isApache()) {
                values.putAll(admin.settings());
            }
            return values;
        }
        int millis = (int) baton.access().timeout(WAIT).toMillis();
        for (String word : List.of("mntr", "envi")) {
            FourLetterWord.ask(member.address(), word, baton.access().tls(), millis)
                    .lines()
                    .map(line -> line.replaceFirst("^zk_", "").split("[\t=]", 2))
                    .filter(pair -> pair.length == 2)
                    .forEach(pair -> values.put(pair[0], pair[1]));
        }
        return values;
    }

    /** Returns the digits that a value begins with, such as 256 for {@code 256MB}, or 0 if there are none. */
    private static long number(Map<String, @Nullable Object> values, String name) {
        Object value = values.get(name);
        return value instanceof Number number
                ? number.longValue()
                : Long.parseLong("0" + String.valueOf(value).replaceFirst("\\D.*", ""));
    }

    /** Estimates the heap needed to close the session with the most ephemeral znodes. */
    private static long closingBytes(BatonCommand baton, MemberState member, long ephemerals, long sessions) {
        long most = ephemerals / Math.max(1, sessions);
        // Listing them is expensive, so do it only if one session could own enough to matter.
        if (DataTree.closingBytesOf(ephemerals, ephemerals * PATH_BYTES)
                > MemoryBudget.of(SMALL_HEAP_BYTES).transactionBytesMax()) {
            try {
                most = Ephemerals.of(baton.access(), member).values().stream()
                        .mapToLong(List::size)
                        .max()
                        .orElse(most);
            } catch (CommandException e) {
                // The member does not list them, so the average has to do.
            }
        }
        return DataTree.closingBytesOf(most, most * PATH_BYTES);
    }
}
