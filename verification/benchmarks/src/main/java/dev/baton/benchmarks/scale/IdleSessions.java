package dev.baton.benchmarks.scale;

import dev.baton.benchmarks.load.LoadFailedException;
import dev.baton.benchmarks.load.RawConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Sessions that ping every five seconds, as Baton's client does. Sessions beyond the connection limit reconnect for
 * each ping. One thread sends all requests. Not thread-safe.
 */
final class IdleSessions implements AutoCloseable {
    private static final int ANSWER_WITHIN_MILLIS = 60_000;
    private static final long PING_MICROS = 5_000_000;

    private final int port;
    private final int connectionsMax;
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final SplittableRandom offsets = new SplittableRandom(1);
    private final List<RawConnection> sessions = new ArrayList<>();
    private final List<Future<?>> pings = new ArrayList<>();

    IdleSessions(int port, int connectionsMax) {
        this.port = port;
        this.connectionsMax = connectionsMax;
    }

    void growTo(int count) throws IOException {
        while (sessions.size() < count) {
            RawConnection session = RawConnection.open(port, ANSWER_WITHIN_MILLIS);
            sessions.add(session);
            boolean connected = sessions.size() <= connectionsMax;
            if (!connected) {
                session.drop();
            }
            pings.add(sender.scheduleAtFixedRate(
                    () -> ping(session, connected), offsets.nextLong(PING_MICROS), PING_MICROS, TimeUnit.MICROSECONDS));
        }
    }

    private void ping(RawConnection session, boolean connected) {
        try {
            if (connected) {
                session.ping();
            } else {
                RawConnection resumed = session.resume(port, ANSWER_WITHIN_MILLIS);
                resumed.ping();
                resumed.drop();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a request in one of the sessions, and waits for the reply. */
    void call(int session, byte[] frame) throws InterruptedException {
        RawConnection connection = sessions.get(session);
        await(sender.submit(() -> connection.call(frame)));
    }

    /** Throws {@link LoadFailedException} if a ping has failed. */
    void checkAlive() throws InterruptedException {
        for (Future<?> ping : pings) {
            if (ping.isDone()) {
                await(ping);
            }
        }
    }

    private static void await(Future<?> request) throws InterruptedException {
        try {
            request.get();
        } catch (ExecutionException e) {
            throw new LoadFailedException("a session failed: " + e.getCause(), e);
        }
    }

    @Override
    public void close() throws IOException {
        sender.shutdownNow();
        for (RawConnection session : sessions) {
            session.drop();
        }
    }
}
