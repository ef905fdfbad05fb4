package dev.baton.benchmarks.scale;

import dev.baton.benchmarks.load.BenchNodes;
import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.load.LoadFailedException;
import dev.baton.benchmarks.load.LoadRun;
import dev.baton.benchmarks.load.LoadSpec;
import dev.baton.benchmarks.load.RawConnection;
import dev.baton.benchmarks.load.Scripts;
import dev.baton.benchmarks.server.EnsembleProcesses;
import dev.baton.benchmarks.server.ServerKind;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.benchmarks.server.ServerProcess;
import dev.baton.data.Acl;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetWatches;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Grows a server through a series of sizes, and prints a table row for each. Watches and znodes grow in groups of
 * {@link BenchNodes#GROUP_SIZE}.
 *
 * @param warmUp time under load before each CPU time measurement
 * @param window length of each CPU time measurement
 */
record Growth(ServerOptions options, Duration warmUp, Duration window, PrintWriter out) {
    static final String HEADER =
            "| size | live heap, MB | heap for each, B | resident memory, MB | time |\n|---|---:|---:|---:|---|";

    private static final int ANSWER_WITHIN_MILLIS = 60_000;
    private static final int WATCHING_SESSIONS = 1000;
    private static final int WARM_UP_CONNECTIONS = 50;
    private static final long WRITE_EVERY_NANOS = 4_000_000;
    private static final byte[] DATA = new byte[100];
    private static final byte[] READ_ROOT = Frames.getData("/");

    /** Limits JIT compilation in the observers, because they share cores with the leader. */
    private static final List<String> OBSERVER_JVM = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    /**
     * Measures growing numbers of idle sessions, of which at most {@code connectionsMax} are connected. A table row for
     * more sessions than that also shows the number connected.
     */
    void sessions(List<Integer> sizes, int connectionsMax) throws Exception {
        try (ServerProcess server = ServerProcess.start(ServerKind.BATON, options);
                var sessions = new IdleSessions(server.port(), connectionsMax)) {
            server.awaitServing(READ_ROOT);
            LoadRun.measure(server.port(), warmUpLoad(), lane -> Scripts.pings(), server);
            long emptyHeap = server.liveHeapBytes();
            for (int size : sizes) {
                sessions.growTo(size);
                TimeUnit.NANOSECONDS.sleep(warmUp.toNanos());
                String time = format("CPU: %.1f %% of a core", server.cpuPercentDuring(window));
                sessions.checkAlive();
                // A probe from awaitServing that timed out leaves a session behind, so the server may have more than
                // expected.
                int open = Integer.parseInt(server.monitored("zk_global_sessions"));
                if (open < size) {
                    throw new LoadFailedException("the server has " + open + " sessions, expected " + size);
                }
                String connected = size > connectionsMax ? format(", %,d connected", connectionsMax) : "";
                printMemory(server, size, "idle sessions" + connected, emptyHeap, time);
            }
        }
    }

    /** Gives each watch a separate path, which needs the most memory. The znodes do not exist. */
    void watches(List<Integer> sizes) throws Exception {
        try (ServerProcess server = ServerProcess.start(ServerKind.BATON, options);
                var sessions = new IdleSessions(server.port(), WATCHING_SESSIONS)) {
            server.awaitServing(READ_ROOT);
            LoadRun.measure(server.port(), warmUpLoad(), lane -> Scripts.pings(), server);
            sessions.growTo(Math.min(WATCHING_SESSIONS, sizes.get(sizes.size() - 1) / BenchNodes.GROUP_SIZE));
            long emptyHeap = server.liveHeapBytes();
            long cpuNanos = 0;
            int count = 0;
            for (int size : sizes) {
                long cpuBefore = server.cpuNanos();
                for (; count < size; count += BenchNodes.GROUP_SIZE) {
                    var request = new SetWatches.Request(0, List.of(), groupFrom(count), List.of());
                    sessions.call(count / BenchNodes.GROUP_SIZE % WATCHING_SESSIONS, Frames.request(0, request));
                }
                cpuNanos += server.cpuNanos() - cpuBefore;
                TimeUnit.NANOSECONDS.sleep(warmUp.toNanos());
                double idle = server.cpuPercentDuring(window);
                expect(server, "zk_watch_count", size);
                String time = format("CPU: %.1f us to set each, then %.1f %% of a core", cpuNanos / 1e3 / size, idle);
                printMemory(server, size, "watches", emptyHeap, time);
            }
        }
    }

    /** Kills and restarts the server at each size. Memory is measured after the restart. */
    void znodes(List<Integer> sizes) throws Exception {
        try (ServerProcess server = ServerProcess.start(ServerKind.BATON, options)) {
            server.awaitServing(READ_ROOT);
            try (RawConnection connection = RawConnection.open(server.port(), ANSWER_WITHIN_MILLIS)) {
                connection.call(Frames.create(Scripts.ROOT, null, 0));
            }
            long emptyHeap = server.liveHeapBytes();
            int count = 0;
            for (int size : sizes) {
                try (RawConnection connection = RawConnection.open(server.port(), ANSWER_WITHIN_MILLIS)) {
                    byte[] next = createGroupFrom(count);
                    while (count < size) {
                        connection.send(next);
                        count += BenchNodes.GROUP_SIZE;
                        next = createGroupFrom(count);
                        connection.awaitReply();
                    }
                }
                server.writtenBytesWhenQuiet();
                server.kill();
                server.restart();
                Duration start = server.awaitServing(Frames.getData(BenchNodes.member(size - 1)));
                printMemory(server, size, "znodes", emptyHeap, format("start: %.1f s", start.toMillis() / 1e3));
            }
        }
    }

    /** Writes at a constant rate. Under full load, the size of the batches would depend on the number of processes. */
    void observers(List<Integer> sizes, boolean observerMasters) throws Exception {
        try (var ensemble = EnsembleProcesses.withObservers(sizes.get(sizes.size() - 1), observerMasters)) {
            ensemble.growTo(EnsembleProcesses.VOTERS, options);
            ensemble.awaitServing(READ_ROOT);
            ServerProcess leader = ensemble.member(ensemble.leader());
            BenchNodes.create(leader.port(), WARM_UP_CONNECTIONS);
            LoadRun.measure(leader.port(), warmUpLoad(), lane -> Scripts.writes(lane, DATA.length), leader);
            var oneAtATime = new LoadSpec(1, 1, 1, Duration.ZERO, warmUp);
            for (int size : sizes) {
                ensemble.growTo(EnsembleProcesses.VOTERS + size, options.withJvmOptions(OBSERVER_JVM));
                ensemble.awaitServing(READ_ROOT);
                LoadRun.measure(leader.port(), oneAtATime, lane -> Scripts.writes(lane, DATA.length), leader);
                long cpuBefore = leader.cpuNanosWithoutCompiler();
                int writes = writeFor(leader, window);
                double micros = (leader.cpuNanosWithoutCompiler() - cpuBefore) / 1e3 / writes;
                expect(leader, "zk_synced_observers", observerMasters ? 0 : size);
                String kind = observerMasters ? "with" : "without";
                out.println(format(
                        "| %d observers %s `observerMasterPort` | | | | CPU of the leader: %.0f us for each of %.0f writes/s |",
                        size, kind, micros, writes * 1e3 / window.toMillis()));
            }
        }
    }

    private LoadSpec warmUpLoad() {
        return new LoadSpec(WARM_UP_CONNECTIONS, 1, 1, Duration.ZERO, warmUp);
    }

    /** Sends one write at a time, at most 250 per second, and returns the number sent. */
    private static int writeFor(ServerProcess server, Duration time) throws IOException {
        byte[] write = Frames.setData(Scripts.ROOT, DATA);
        try (RawConnection connection = RawConnection.open(server.port(), ANSWER_WITHIN_MILLIS)) {
            long start = System.nanoTime();
            int writes = 0;
            do {
                connection.call(write);
                writes++;
                LockSupport.parkNanos(start + writes * WRITE_EVERY_NANOS - System.nanoTime());
            } while (System.nanoTime() - start < time.toNanos());
            return writes;
        }
    }

    private static List<String> groupFrom(int first) {
        return IntStream.range(first, first + BenchNodes.GROUP_SIZE)
                .mapToObj(BenchNodes::member)
                .toList();
    }

    private static byte[] createGroupFrom(int first) {
        var creates = new ArrayList<OpRequest>();
        creates.add(new Create.Request(BenchNodes.group(first), null, Acl.OPEN, 0));
        groupFrom(first).forEach(path -> creates.add(new Create.Request(path, DATA, Acl.OPEN, 0)));
        return Frames.request(0, new Multi.Request(creates));
    }

    private static void expect(ServerProcess server, String name, int expected) {
        String reported = server.monitored(name);
        if (!reported.equals(Integer.toString(expected))) {
            throw new LoadFailedException(name + " is '" + reported + "', expected " + expected + server.logTail());
        }
    }

    private void printMemory(ServerProcess server, int size, String what, long emptyHeap, String time)
            throws IOException, InterruptedException {
        long resident = server.residentBytes();
        long heap = server.liveHeapBytes();
        out.println(format(
                "| %,d %s | %,.0f | %,d | %,.0f | %s |",
                size, what, heap / 1e6, (heap - emptyHeap) / size, resident / 1e6, time));
    }

    private static String format(String format, Object... arguments) {
        return String.format(Locale.ROOT, format, arguments);
    }
}
