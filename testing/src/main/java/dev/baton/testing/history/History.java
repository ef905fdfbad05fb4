package dev.baton.testing.history;

import dev.baton.testing.history.Operation.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls that a test makes to a multi-instance application, and checks that a correct application could have
 * returned those results.
 *
 * <pre>{@code
 * history.write("price", 7, () -> firstInstance.setPrice(7));
 * int price = history.read("price", () -> secondInstance.price());
 * ...
 * history.check();
 * }</pre>
 *
 * <p>{@link #check} detects these errors:
 *
 * <ul>
 *   <li>A resource accepts a change from a former lock holder or leader: {@link #change}.
 *   <li>A register is not linearizable, for example because a read returns a stale value: {@link #write},
 *       {@link #read}.
 *   <li>The application loses an acknowledged write: {@link #add}, {@link #readAll}.
 *   <li>Two instances act as the leader at the same time: {@link #leaderStarted}, {@link #leaderStopped}.
 * </ul>
 *
 * <p>A call that throws an exception has an unknown outcome: it may or may not have taken effect, and the checks allow
 * for both.
 *
 * <p>Any number of threads can record concurrently. A history is confined to one process, because processes have no
 * common clock. If the instances run in other processes, record the requests that the test sends to them. The history
 * uses about 100 bytes per call.
 */
public final class History {
    /**
     * A call without a result.
     *
     * @param <E> the exception that the call can throw
     */
    @FunctionalInterface
    public interface Action<E extends Exception> {
        /** Makes the call. */
        void run() throws E;
    }

    /**
     * A call with a result.
     *
     * @param <T> the type of the result
     * @param <E> the exception that the call can throw
     */
    @FunctionalInterface
    public interface Query<T extends @Nullable Object, E extends Exception> {
        /** Makes the call. */
        T run() throws E;
    }

    /** The replacement character that Java substitutes for malformed bytes when it decodes text. */
    private static final char MALFORMED = '\uFFFD';

    private final long beginNanos = System.nanoTime();
    private final List<Operation> operations = new ArrayList<>();
    private long lastNumber;
    private boolean checked = true;

    /**
     * Runs and records a change to a resource that is protected by a lock or an election. The change must reach the
     * resource during this call, not earlier. If the resource rejects a stale token, the call must throw an exception.
     *
     * @param fencingToken the token of the lock holder or leader that makes the change
     * @throws E if the call throws it
     */
    public <E extends Exception> void change(String resource, long fencingToken, Action<E> call) throws E {
        int index = begin(Kind.CHANGE, resource, fencingToken);
        call.run();
        end(index, fencingToken);
    }

    /**
     * Runs and records a write to a register, which is a single value that any instance can read and write.
     *
     * @param value the new value. Write a different value each time, or the check will be inconclusive.
     * @throws E if the call throws it
     */
    public <E extends Exception> void write(String register, @Nullable Object value, Action<E> call) throws E {
        int index = begin(Kind.WRITE, register, value);
        call.run();
        end(index, value);
    }

    /**
     * Runs and records a read of a register.
     *
     * @return the result of the call
     * @throws E if the call throws it
     */
    public <T extends @Nullable Object, E extends Exception> T read(String register, Query<T, E> call) throws E {
        int index = begin(Kind.READ, register, null);
        T value = call.run();
        end(index, value);
        return value;
    }

    /**
     * Runs and records a call that adds an item to a collection. The item counts as acknowledged when the call returns.
     *
     * @throws E if the call throws it
     */
    public <E extends Exception> void add(String collection, Object item, Action<E> call) throws E {
        int index = begin(Kind.ADD, collection, item);
        call.run();
        end(index, item);
    }

    /**
     * Runs and records a call that reads all items of a collection. Use the same item type as for {@link #add}.
     *
     * @return the result of the call
     * @throws E if the call throws it
     */
    public <C extends Collection<?>, E extends Exception> C readAll(String collection, Query<C, E> call) throws E {
        int index = begin(Kind.READ_ALL, collection, null);
        C items = call.run();
        end(index, items.stream().map(History::comparable).collect(Collectors.toCollection(HashSet::new)));
        return items;
    }

    /**
     * Records that an instance has started acting as the leader of a group. Has no effect if it already is the leader.
     *
     * @param instance a unique name for the instance
     */
    public synchronized void leaderStarted(String group, String instance) {
        if (leadership(group, instance).isEmpty()) {
            begin(Kind.LEAD, group, instance);
        }
    }

    /**
     * Records that an instance has stopped acting as the leader of a group. Has no effect if it was not the leader.
     * Also call this for an instance that the test has killed.
     */
    public synchronized void leaderStopped(String group, String instance) {
        leadership(group, instance).ifPresent(index -> end(index, instance));
    }

    private Optional<Integer> leadership(String group, String instance) {
        for (int i = operations.size() - 1; i >= 0; i--) {
            Operation operation = operations.get(i);
            if (operation.kind() == Kind.LEAD
                    && operation.name().equals(group)
                    && Objects.equals(operation.value(), instance)) {
                return operation.isAnswered() ? Optional.empty() : Optional.of(i);
            }
        }
        return Optional.empty();
    }

    private synchronized int begin(Kind kind, String name, @Nullable Object value) {
        checked = false;
        operations.add(new Operation(
                kind,
                name,
                comparable(value),
                Thread.currentThread().getName(),
                System.nanoTime() - beginNanos,
                ++lastNumber,
                Operation.NEVER));
        return operations.size() - 1;
    }

    private synchronized void end(int index, @Nullable Object value) {
        checked = false;
        operations.set(index, operations.get(index).answered(++lastNumber, comparable(value)));
    }

    /** Returns a value that can be compared with {@code equals}. Znode data is converted to text, or to hex digits. */
    private static @Nullable Object comparable(@Nullable Object value) {
        if (value instanceof byte[] data) {
            String text = new String(data, StandardCharsets.UTF_8);
            boolean isText = text.chars().noneMatch(c -> Character.isISOControl(c) || c == MALFORMED);
            return isText ? text : "0x" + HexFormat.of().formatHex(data);
        }
        return value;
    }

    /**
     * Checks everything recorded so far. {@link HistoryExtension} calls this after each test that has not called it
     * itself.
     *
     * @throws AssertionError if the results are impossible, in which case the message shows the operations that prove
     *     it, or if a check is inconclusive, in which case the message says why
     */
    public void check() {
        List<Operation> all;
        synchronized (this) {
            all = List.copyOf(operations);
            checked = true;
        }
        List<Violation> violations = new ArrayList<>();
        violations.addAll(find(all, Set.of(Kind.CHANGE), FencingCheck::check));
        violations.addAll(find(all, Set.of(Kind.WRITE, Kind.READ), RegisterCheck::check));
        violations.addAll(find(all, Set.of(Kind.ADD, Kind.READ_ALL), AcknowledgmentCheck::check));
        violations.addAll(find(all, Set.of(Kind.LEAD), LeaderCheck::check));
        if (!violations.isEmpty()) {
            throw new AssertionError(
                    violations.stream().map(Violation::toString).collect(Collectors.joining("\n\n")));
        }
    }

    private static List<Violation> find(
            List<Operation> all, Set<Kind> kinds, Function<List<Operation>, Optional<Violation>> check) {
        Map<String, List<Operation>> byName = all.stream()
                .filter(operation -> kinds.contains(operation.kind()))
                .collect(Collectors.groupingBy(Operation::name, TreeMap::new, Collectors.toList()));
        return byName.values().stream().map(check).flatMap(Optional::stream).toList();
    }

    /** Returns whether {@link #check} has covered everything that was recorded. */
    synchronized boolean isChecked() {
        return checked;
    }
}
