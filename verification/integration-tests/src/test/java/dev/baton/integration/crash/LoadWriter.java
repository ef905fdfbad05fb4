package dev.baton.integration.crash;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.RawConnection;
import dev.baton.integration.harness.RawConnection.Reply;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.SetData;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes with one thread as fast as the server replies, and records the acknowledged writes. Several requests are in
 * flight at a time, so that a kill also hits batches.
 *
 * <p>After a broken connection the writer connects again with a new session, until the test stops it.
 */
final class LoadWriter implements Runnable {
    private static final int WINDOW = 8;

    private final ServerUnderTest server;
    private final String counterPath;
    private final Runnable awaitServer;
    private final byte[] payload;
    private final ConcurrentLinkedQueue<Made> made = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<String> doomed = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<String> deleted = new ConcurrentLinkedQueue<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicBoolean stopped = new AtomicBoolean();
    private volatile long counterSent;
    private volatile long counterAcknowledged;

    /** A znode whose creation the server has acknowledged. */
    record Made(String path, long czxid) {}

    /** @param awaitServer blocks until the writer can reconnect */
    LoadWriter(ServerUnderTest server, int number, Runnable awaitServer) {
        this.server = server;
        this.awaitServer = awaitServer;
        this.counterPath = CrashIT.BASE + "/counter-" + number;
        this.payload = new byte[50 * number];
    }

    List<Made> made() {
        return List.copyOf(made);
    }

    /** Returns the znodes for which the writer has sent a deletion. They may or may not exist. */
    List<String> doomed() {
        return List.copyOf(doomed);
    }

    /** Returns the znodes whose deletion the server has acknowledged. */
    List<String> deleted() {
        return List.copyOf(deleted);
    }

    long acknowledged() {
        return acknowledged.get();
    }

    String counterPath() {
        return counterPath;
    }

    /** Returns the number of acknowledged increments: a lower bound of the counter. */
    long counterAcknowledged() {
        return counterAcknowledged;
    }

    /** Returns the number of sent increments: an upper bound of the counter. */
    long counterSent() {
        return counterSent;
    }

    void stop() {
        stopped.set(true);
    }

    @Override
    public void run() {
        while (!stopped.get()) {
            try (RawConnection connection = RawConnection.session(server)) {
                while (!stopped.get()) {
                    round(connection);
                }
            } catch (UncheckedIOException | IllegalStateException killed) {
                awaitServer.run();
            }
        }
    }

    private void round(RawConnection connection) {
        Create2.Request create = new Create2.Request(CrashIT.BASE + "/n-", payload, Acl.OPEN, 2);
        for (int i = 0; i < WINDOW; i++) {
            connection.send(create);
        }
        long next = counterSent + 1;
        counterSent = next;
        connection.send(new SetData.Request(
                counterPath, ByteBuffer.allocate(Long.BYTES).putLong(next).array(), -1));
        List<String> paths = new ArrayList<>();
        for (int i = 0; i < WINDOW; i++) {
            Create2.Response response = (Create2.Response) ok(connection).as(create);
            made.add(new Made(response.path(), response.stat().czxid()));
            acknowledged.incrementAndGet();
            paths.add(response.path());
        }
        ok(connection);
        counterAcknowledged = next;
        String victim = paths.get(0);
        doomed.add(victim);
        connection.send(new Delete.Request(victim, -1));
        ok(connection);
        deleted.add(victim);
        acknowledged.addAndGet(2);
    }

    private static Reply ok(RawConnection connection) {
        Reply reply = connection.readReply();
        if (reply == null) {
            throw new IllegalStateException("closed");
        }
        if (reply.error() != ErrorCode.OK) {
            throw new AssertionError("answered " + reply.header());
        }
        return reply;
    }
}
