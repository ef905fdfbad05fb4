package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.wire.op.Create;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Clients that each write through one member, pausing for {@link #PAUSE_MILLIS} after every reply. They reconnect when
 * their member restarts.
 */
final class EnsembleWriters {
    /**
     * The pause between writes, without which they would keep all processors busy. {@code -Dbaton.full=true} shortens
     * it.
     */
    static final long PAUSE_MILLIS = Boolean.getBoolean("baton.full") ? 2 : 10;

    static final long RETRY_MILLIS = 10;

    private final ChangingEnsemble ensemble;
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();

    EnsembleWriters(ChangingEnsemble ensemble) {
        this.ensemble = ensemble;
    }

    void writeThrough(long id) {
        int port = ensemble.member(id).clientPort();
        Thread writer = new Thread(() -> {
            int number = 0;
            while (!stopsWithin(RETRY_MILLIS)) {
                try (RawClient client = RawClient.session(port)) {
                    while (!stopsWithin(PAUSE_MILLIS)) {
                        String path = "/w" + id + "-" + number++;
                        if (client.call(new Create.Request(path, new byte[10], Acl.OPEN, 0))
                                        .header()
                                        .err()
                                == ErrorCode.OK.code()) {
                            acknowledged.add(path.substring(1));
                        }
                    }
                } catch (IOException | RuntimeException e) {
                    // The member is restarting, or there is no leader. The writer retries.
                }
            }
        });
        writer.start();
        threads.add(writer);
    }

    private boolean stopsWithin(long millis) {
        try {
            return stopping.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            return true;
        }
    }

    void stop() throws InterruptedException {
        stopping.countDown();
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** Waits until the ensemble has acknowledged more writes. */
    void awaitProgress() {
        int before = acknowledged.size();
        await().atMost(ChangingEnsemble.LIMIT).until(() -> acknowledged.size() >= before + 20);
    }

    /** Fails if a member lacks a znode whose creation the ensemble has acknowledged. */
    void assertNothingLost(long member) {
        Set<String> missing = new TreeSet<>(acknowledged);
        missing.removeAll(new HashSet<>(ensemble.children(member)));
        assertThat(missing).as("znodes that member %s lacks", member).isEmpty();
    }
}
