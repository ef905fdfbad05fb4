package dev.baton.testing;

import dev.baton.testing.FaultProxy.Direction;
import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection through the proxy. Each direction has a reader thread, a bounded queue and a writer thread. The queue
 * lets each chunk be delayed independently, so a delay does not reduce throughput.
 */
final class ProxyLink {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyLink.class);
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int PIECES_MAX = 256;
    private static final int DIRECTIONS = 2;

    /** How often a waiting thread checks whether the connection has been closed. */
    private static final int LOOK_MILLIS = 100;

    private final int number;
    private final Socket client;
    private final Socket server;
    private final ProxyFaults faults;
    private final @Nullable TrafficRecorder recorder;
    private final Consumer<ProxyLink> whenGone;
    private final AtomicInteger openDirections = new AtomicInteger(DIRECTIONS);
    private volatile boolean gone;

    ProxyLink(
            int number,
            Socket client,
            Socket server,
            ProxyFaults faults,
            @Nullable TrafficRecorder recorder,
            Consumer<ProxyLink> whenGone) {
        this.number = number;
        this.client = client;
        this.server = server;
        this.faults = faults;
        this.recorder = recorder;
        this.whenGone = whenGone;
    }

    /** A chunk of bytes with its delivery time. An empty chunk marks the end of the stream. */
    private record Piece(byte[] bytes, long dueNanos) {}

    void start() {
        pump(Direction.TO_SERVER, client, server);
        pump(Direction.TO_CLIENT, server, client);
    }

    private void pump(Direction direction, Socket from, Socket to) {
        BlockingQueue<Piece> queue = new ArrayBlockingQueue<>(PIECES_MAX);
        daemon("fault-proxy-read-" + number, () -> guarded(() -> read(direction, from, queue)));
        daemon("fault-proxy-write-" + number, () -> guarded(() -> write(direction, to, queue)));
    }

    private void read(Direction direction, Socket from, BlockingQueue<Piece> queue)
            throws IOException, InterruptedException {
        byte[] buffer = new byte[BUFFER_BYTES];
        int count;
        do {
            try {
                count = from.getInputStream().read(buffer);
            } catch (IOException e) {
                if (faults.swallows(direction)) {
                    return; // a black hole swallows a reset, just as it swallows a normal close
                }
                throw e;
            }
            if (!faults.swallows(direction)) {
                byte[] bytes = Arrays.copyOf(buffer, Math.max(0, count));
                enqueue(queue, new Piece(bytes, faults.dueNanos(direction)));
            }
        } while (count >= 0 && !gone);
    }

    private void enqueue(BlockingQueue<Piece> queue, Piece piece) throws InterruptedException {
        boolean taken = false;
        while (!taken && !gone) {
            taken = queue.offer(piece, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void write(Direction direction, Socket to, BlockingQueue<Piece> queue)
            throws IOException, InterruptedException {
        while (!gone) {
            Piece piece = queue.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            if (piece == null) {
                continue;
            }
            faults.awaitDelivery(direction, piece.dueNanos(), () -> gone);
            if (piece.bytes().length == 0) {
                endOf(to);
                return;
            }
            if (!gone) {
                pass(direction, to, piece.bytes());
            }
        }
    }

    private void pass(Direction direction, Socket to, byte[] bytes) throws IOException {
        int passing = faults.passing(number, direction, bytes);
        if (recorder != null) {
            recorder.add(number, direction, bytes, passing);
        }
        to.getOutputStream().write(bytes, 0, passing);
        if (passing < bytes.length) {
            reset();
        }
    }

    /** Half-closes the connection. The other direction stays open until it is closed too. */
    private void endOf(Socket to) throws IOException {
        if (openDirections.decrementAndGet() == 0) {
            gone = true;
            client.close();
            server.close();
            whenGone.accept(this);
        } else {
            to.shutdownOutput();
        }
    }

    /** Resets the connections to both sides and discards all queued chunks. */
    void reset() {
        gone = true;
        abort(client);
        abort(server);
        whenGone.accept(this);
    }

    /** Closes a socket with a TCP reset. */
    static void abort(Socket socket) {
        try {
            if (!socket.isClosed()) {
                socket.setSoLinger(true, 0);
            }
            socket.close();
        } catch (IOException e) {
            LOG.debug("the socket was already closed", e);
        }
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    private void guarded(Work work) {
        try {
            work.run();
        } catch (IOException e) {
            LOG.debug("connection closed number={} cause={}", number, e.toString());
            reset();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reset();
        }
    }

    static void daemon(String name, Runnable body) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        thread.start();
    }
}
