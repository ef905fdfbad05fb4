package dev.baton.recipes.lock;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.leader.Leadership;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Baton's participants for each layout that a race can use. */
final class BatonRaceParticipant implements RaceParticipant {
    /** Users of a read-write lock take the write lock once in this many acquisitions, and the read lock otherwise. */
    static final int TURNS_PER_WRITE = 3;

    private final BatonClient client;
    private final Callable<Held> recipe;

    private BatonRaceParticipant(BatonClient client, Callable<Held> recipe) {
        this.client = client;
        this.recipe = recipe;
    }

    private static Entry of(Function<BatonClient, Callable<Held>> recipe) {
        return (servers, timeout) -> {
            BatonClient client = BatonClient.connect(ClientOptions.of(servers).withSessionTimeout(timeout));
            return new BatonRaceParticipant(client, recipe.apply(client));
        };
    }

    static Entry mutex(String path) {
        return mutex(path, LockOptions.Layout.CURATOR);
    }

    static Entry mutex(String path, LockOptions.Layout layout) {
        return of(client -> {
            Mutex mutex = Mutex.on(client, path, LockOptions.DEFAULT.withLayout(layout));
            return () -> held(mutex.acquire(PATIENCE), true);
        });
    }

    static Entry readWriteLock(String path) {
        return of(client -> {
            DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, path);
            int[] turns = new int[1];
            return () -> {
                boolean writes = ++turns[0] % TURNS_PER_WRITE == 0;
                return held((writes ? lock.writeLock() : lock.readLock()).acquire(PATIENCE), writes);
            };
        });
    }

    private static Held held(LockHandle handle, boolean alone) {
        return new Held(handle.fencingToken(), handle.participantPath(), alone, handle.lost()::isDone, handle::release);
    }

    static Entry semaphore(String path, int limit) {
        return of(client -> {
            DistributedSemaphore semaphore = DistributedSemaphore.on(client, path, limit);
            return () -> {
                LockHandle permit = semaphore.acquire(PATIENCE);
                return new Held(
                        permit.fencingToken(), permit.participantPath(), false, permit.lost()::isDone, permit::release);
            };
        });
    }

    static Entry latch(String path) {
        return of(client -> () -> {
            LeaderLatch latch =
                    LeaderLatch.on(client, path, LeaderOptions.of(BATON)).start();
            try {
                Leadership leadership = latch.elected().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                return new Held(
                        leadership.fencingToken(),
                        leadership.participantPath(),
                        true,
                        leadership.ended()::isDone,
                        latch::close);
            } catch (Exception e) {
                latch.close();
                throw e;
            }
        });
    }

    static Entry selector(String path, Executor threads) {
        return of(client -> {
            HeldLeadership leadership = new HeldLeadership();
            client.addConnectionStateListener(change -> {
                if (change.state() == ConnectionState.CLOSED) {
                    leadership.end();
                }
            });
            LeaderLatch.on(client, path, LeaderOptions.of(BATON).withLayout(LeaderOptions.Layout.SELECTOR))
                    .runWhileLeader(
                            won -> leadership.lead(won.fencingToken(), won.participantPath(), won.ended()::isDone),
                            threads);
            return leadership::await;
        });
    }

    @Override
    public String make() {
        return BATON;
    }

    @Override
    public long sessionId() {
        return client.sessionId();
    }

    @Override
    public Held acquire() throws Exception {
        return recipe.call();
    }

    @Override
    public void close() {
        client.close();
    }
}
