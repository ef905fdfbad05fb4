package dev.baton.benchmarks.load;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;

/** Opens connections, drives load through them, and closes them. */
public final class LoadRun {
    private static final int ANSWER_WITHIN_MILLIS = 60_000;
    private static final Duration FILL_WITHIN = Duration.ofHours(1);

    private LoadRun() {}

    /**
     * Opens the connections, lets each script prepare, and loads the server for a warm-up period and then for the
     * measurement window. Then closes the sessions.
     *
     * @param scripts returns the script for a connection, given its index
     * @throws LoadFailedException if the server sends a wrong reply or none
     */
    public static LoadResult measure(int port, LoadSpec spec, IntFunction<Script> scripts, ProcessProbe probe)
            throws Exception {
        return measure(connection -> port, spec, scripts, probe);
    }

    /**
     * Like {@link #measure(int, LoadSpec, IntFunction, ProcessProbe)}, but with a separate port for each connection.
     */
    public static LoadResult measure(
            IntUnaryOperator ports, LoadSpec spec, IntFunction<Script> scripts, ProcessProbe probe) throws Exception {
        var connections = new ArrayList<RawConnection>();
        var laneScripts = new ArrayList<Script>();
        try {
            for (int i = 0; i < spec.connections(); i++) {
                RawConnection connection = RawConnection.open(ports.applyAsInt(i), ANSWER_WITHIN_MILLIS);
                connections.add(connection);
                laneScripts.add(scripts.apply(i));
                laneScripts.get(i).prepare(connection);
            }
            var recorder = new WindowRecorder(probe, spec);
            var groups = new ArrayList<List<LoadConnection>>();
            var counterss = new ArrayList<ThreadCounters>();
            for (int t = 0; t < spec.threads(); t++) {
                groups.add(new ArrayList<>());
                counterss.add(recorder.newTally());
            }
            for (int i = 0; i < spec.connections(); i++) {
                int group = i % spec.threads();
                groups.get(group)
                        .add(new LoadConnection(
                                connections.get(i), laneScripts.get(i), spec.depth(), counterss.get(group)));
            }
            return run(recorder, spec.rate(), groups, counterss, connections);
        } catch (IOException e) {
            throw new LoadFailedException("the server refused or dropped a connection: " + e.getMessage(), e);
        } finally {
            dropAll(connections);
        }
    }

    /** Sends requests until all scripts are exhausted, and measures the whole run. Uses one generator thread. */
    public static LoadResult fill(int port, int lanes, int depth, IntFunction<Script> scripts, ProcessProbe probe)
            throws Exception {
        var connections = new ArrayList<RawConnection>();
        try (Selector selector = Selector.open()) {
            var spec = new LoadSpec(lanes, depth, 1, Duration.ZERO, FILL_WITHIN);
            ThreadCounters counters = new WindowRecorder(probe, spec).newTally();
            var group = new ArrayList<LoadConnection>();
            for (int i = 0; i < lanes; i++) {
                connections.add(RawConnection.open(port, ANSWER_WITHIN_MILLIS));
                group.add(new LoadConnection(connections.get(i), scripts.apply(i), depth, counters));
            }
            long start = System.nanoTime();
            long cpu = probe.cpuNanos();
            register(group, selector);
            while (!group.stream().allMatch(LoadConnection::isIdle)) {
                if (selector.select(LoadRun::ready, ANSWER_WITHIN_MILLIS) == 0) {
                    throw new LoadFailedException("the server stopped responding");
                }
            }
            double seconds = (System.nanoTime() - start) / 1e9;
            cpu = probe.cpuNanos() - cpu;
            finish(group, selector);
            return new LoadResult(
                    counters.operations(),
                    counters.operationsOfRun(),
                    seconds,
                    counters.reads(),
                    counters.writes(),
                    cpu,
                    0);
        } finally {
            dropAll(connections);
        }
    }

    private static LoadResult run(
            WindowRecorder recorder,
            int rate,
            List<List<LoadConnection>> groups,
            List<ThreadCounters> counterss,
            List<RawConnection> connections)
            throws Exception {
        ExecutorService executor = Executors.newFixedThreadPool(groups.size(), LoadRun::daemon);
        try {
            var threads = new ArrayList<Future<Void>>();
            for (int i = 0; i < groups.size(); i++) {
                List<LoadConnection> lanes = groups.get(i);
                ThreadCounters counters = counterss.get(i);
                threads.add(executor.submit(() -> drive(lanes, counters, rate)));
            }
            return recorder.measure(counterss, threads, () -> dropAll(connections));
        } finally {
            executor.shutdownNow();
        }
    }

    static Thread daemon(Runnable task) {
        var thread = new Thread(task, "load-generator");
        thread.setDaemon(true);
        return thread;
    }

    private static Void dropAll(List<RawConnection> connections) throws IOException {
        for (RawConnection connection : connections) {
            connection.takeChannel().close();
        }
        return null;
    }

    private static Void drive(List<LoadConnection> connections, ThreadCounters counters, int rate) throws Exception {
        if (rate > 0) {
            return driveAtRate(connections, counters, rate);
        }
        return connections.size() == 1 ? driveOne(connections.get(0), counters) : driveMany(connections, counters);
    }

    /** Drives one connection without a selector, which saves two system calls for each batch. */
    private static Void driveOne(LoadConnection connection, ThreadCounters counters) throws IOException {
        long now = System.nanoTime();
        while (!counters.isOver(now)) {
            connection.pump(now);
            connection.read();
            now = System.nanoTime();
        }
        while (!connection.isIdle()) {
            connection.read();
        }
        connection.finish(now);
        while (!connection.isClosed()) {
            connection.read();
        }
        return null;
    }

    private static Void driveMany(List<LoadConnection> connections, ThreadCounters counters) throws IOException {
        try (Selector selector = Selector.open()) {
            register(connections, selector);
            long now = System.nanoTime();
            while (!counters.isOver(now)) {
                selector.select(LoadRun::ready, 100);
                now = System.nanoTime();
                connections.get(0).pump(now);
            }
            for (LoadConnection connection : connections) {
                connection.stopPumping();
            }
            drain(connections, selector);
        }
        return null;
    }

    /**
     * Drives an open loop. A second thread sends the requests, because a selector's timeout has a granularity of one
     * millisecond, which would add to every latency.
     */
    private static Void driveAtRate(List<LoadConnection> connections, ThreadCounters counters, int rate)
            throws Exception {
        long intervalNanos = TimeUnit.SECONDS.toNanos(1) / rate;
        long startNanos = System.nanoTime();
        for (int i = 0; i < connections.size(); i++) {
            connections.get(i).schedule(startNanos + i * intervalNanos, connections.size() * intervalNanos);
        }
        var pacer = new FutureTask<>(() -> pace(connections, counters, startNanos, intervalNanos));
        try (Selector selector = Selector.open()) {
            register(connections, selector);
            daemon(pacer).start();
            while (!pacer.isDone()) {
                selector.select(LoadRun::ready, 100);
            }
            pacer.get();
            drain(connections, selector);
        } finally {
            pacer.cancel(true);
        }
        return null;
    }

    /** Lets the connections send in turn, one in each interval, until the window ends. */
    private static Void pace(
            List<LoadConnection> connections, ThreadCounters counters, long startNanos, long intervalNanos)
            throws IOException, InterruptedException {
        long dueNanos = startNanos;
        for (int i = 0; ; i = (i + 1) % connections.size()) {
            for (long left; (left = dueNanos - System.nanoTime()) > 0; ) {
                LockSupport.parkNanos(left);
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
            }
            if (counters.isAfterWindow(dueNanos)) {
                return null;
            }
            connections.get(i).pump(System.nanoTime());
            dueNanos += intervalNanos;
        }
    }

    /** Waits for the outstanding replies, and closes the sessions. */
    private static void drain(List<LoadConnection> connections, Selector selector) throws IOException {
        while (!connections.stream().allMatch(LoadConnection::isIdle)) {
            selector.select(LoadRun::ready, 100);
        }
        finish(connections, selector);
    }

    private static void register(List<LoadConnection> connections, Selector selector) throws IOException {
        for (LoadConnection connection : connections) {
            connection.channel().configureBlocking(false);
            connection.registered(connection.channel().register(selector, SelectionKey.OP_READ, connection));
            connection.pump(System.nanoTime());
        }
    }

    private static void finish(List<LoadConnection> connections, Selector selector) throws IOException {
        for (LoadConnection connection : connections) {
            connection.finish(System.nanoTime());
        }
        while (!connections.stream().allMatch(LoadConnection::isClosed)) {
            selector.select(LoadRun::ready, 100);
            connections.stream().filter(LoadConnection::isClosed).forEach(LoadConnection::unregister);
        }
    }

    private static void ready(SelectionKey key) {
        var connection = (LoadConnection) key.attachment();
        try {
            if (key.isReadable()) {
                connection.read();
                connection.pump(System.nanoTime());
            }
            if (key.isWritable()) {
                connection.flush();
            }
        } catch (IOException e) {
            throw new LoadFailedException("a connection failed: " + e.getMessage(), e);
        }
    }
}
