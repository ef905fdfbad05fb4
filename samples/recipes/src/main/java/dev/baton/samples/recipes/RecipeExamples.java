package dev.baton.samples.recipes;

import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.leader.LeaderTask;
import dev.baton.recipes.leader.LeaderView;
import dev.baton.recipes.leader.Participant;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.JavaLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockInspector;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.LockOwner;
import dev.baton.recipes.lock.LockParticipant;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.MultiLockHandle;
import dev.baton.recipes.lock.Mutex;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;

/** Examples for the pages in {@code docs/recipes}, which show the code between the tags. */
final class RecipeExamples {
    private final BatonClient client;
    private final FencedStore store;

    RecipeExamples(BatonClient client, FencedStore store) {
        this.client = client;
        this.store = store;
    }

    void mutex() throws InterruptedException {
        // tag::mutex[]
        Mutex mutex = Mutex.on(client, "/locks/ledger");
        try (LockHandle lock = mutex.acquire(Duration.ofSeconds(10))) {
            store.write(lock.fencingToken(), "an entry");
        }
        // end::mutex[]
    }

    void tryLock() throws InterruptedException {
        Mutex mutex = Mutex.on(client, "/locks/ledger");
        // tag::tryLock[]
        Optional<LockHandle> acquired = mutex.tryAcquire(Duration.ofSeconds(2));
        if (acquired.isPresent()) {
            try (LockHandle lock = acquired.get()) {
                store.write(lock.fencingToken(), "an entry");
            }
        }
        // end::tryLock[]
    }

    int guardedWork() throws InterruptedException {
        Mutex mutex = Mutex.on(client, "/locks/ledger");
        // tag::withLock[]
        int written = mutex.withLock(Duration.ofSeconds(10), lock -> {
            int count = 0;
            while (count < 100 && !lock.isCancelled()) {
                store.write(lock.fencingToken(), "entry " + count++);
            }
            return count;
        });
        // end::withLock[]
        return written;
    }

    void guardedTransaction(LockHandle lock) {
        // tag::guard[]
        Transaction change = client.transaction().setData("/ledger/head", new byte[] {7});
        lock.fence(change).commit(); // fails as a whole if this client no longer holds the lock
        // end::guard[]
    }

    Mutex options() {
        // tag::options[]
        LockOptions options = LockOptions.DEFAULT
                .withOwner(LockOwner.of("billing", "pod-7"))
                .withMaxHold(Duration.ofMinutes(5))
                .withHealthCheck(HealthCheck.polling(store::isReachable, Duration.ofSeconds(5)));
        Mutex mutex = Mutex.on(client, "/locks/ledger", options);
        // end::options[]
        return mutex;
    }

    void perKey(long orderId) throws InterruptedException {
        // tag::perKey[]
        try (LockHandle lock = Mutex.on(client, "/locks/orders/" + orderId).acquire(Duration.ofSeconds(10))) {
            store.write(lock.fencingToken(), "shipped");
        }
        // end::perKey[]
    }

    void reentrant() {
        Mutex mutex = Mutex.on(client, "/locks/ledger");
        // tag::reentrant[]
        JavaLock lock = mutex.asJavaLock();
        lock.lock();
        try {
            store.write(lock.handle().fencingToken(), "an entry");
        } finally {
            lock.unlock();
        }
        // end::reentrant[]
    }

    CohortLock cohort() throws InterruptedException {
        // tag::cohort[]
        CohortLock hot = CohortLock.of(Mutex.on(client, "/locks/ledger"), 64);
        try (LockHandle lock = hot.acquire(Duration.ofSeconds(10))) {
            store.write(lock.fencingToken(), "an entry");
        }
        // end::cohort[]
        return hot;
    }

    void readWrite() throws InterruptedException {
        // tag::readWrite[]
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, "/locks/catalog");
        LockHandle writer = lock.writeLock().acquire(Duration.ofSeconds(10));
        store.write(writer.fencingToken(), "a new catalog");
        try (LockHandle reader = lock.downgrade(writer)) {
            System.out.println(store.read()); // no other writer can hold the lock in between
        }
        // end::readWrite[]
    }

    void multi() throws InterruptedException {
        // tag::multi[]
        MultiLock both =
                MultiLock.of(List.of(Mutex.on(client, "/locks/accounts/17"), Mutex.on(client, "/locks/accounts/4")));
        try (MultiLockHandle lock = both.acquire(Duration.ofSeconds(10))) {
            store.write(lock.fencingToken("/locks/accounts/17"), "a transfer from account 17");
        }
        // end::multi[]
    }

    void survey() {
        // tag::survey[]
        LockInspector inspector = LockInspector.on(client, "/locks");
        for (LockInspector.LockStatus lock : inspector.locks()) {
            System.out.println(lock.path() + " is held by " + lock.holders() + "; waiting: " + lock.waiters());
        }
        // end::survey[]
    }

    void forcedUnlock(String path) {
        // tag::force[]
        LockInspector inspector = LockInspector.on(client, path);
        for (LockParticipant holder : inspector.locks().get(0).holders()) {
            System.out.println("taking the lock from " + holder);
            inspector.forceUnlock(holder);
        }
        // end::force[]
    }

    void semaphore() throws InterruptedException {
        // tag::semaphore[]
        DistributedSemaphore reports = DistributedSemaphore.on(client, "/limits/reports", "/limits/reports-max", 3);
        try (LockHandle permits = reports.acquire(Duration.ofSeconds(10))) {
            System.out.println("creating a report");
        }
        reports.setMaxPermits(5); // for all clients
        // end::semaphore[]
    }

    LeaderLatch latch() {
        // tag::latch[]
        LeaderLatch latch = LeaderLatch.on(client, "/leaders/billing");
        latch.addListener(
                leadership -> store.write(leadership.fencingToken(), "a new leader"),
                reason -> System.out.println("no longer the leader: " + reason));
        latch.start();
        // end::latch[]
        return latch;
    }

    LeaderLatch leaderTask(BlockingQueue<String> invoices) {
        // tag::leaderTask[]
        LeaderLatch latch = LeaderLatch.on(client, "/leaders/billing");
        latch.runWhileLeader(leadership -> {
            while (leadership.isHeld()) {
                store.write(leadership.fencingToken(), invoices.take());
            }
        });
        // end::leaderTask[]
        return latch;
    }

    LeaderLatch leaderOptions(LeaderTask task) {
        // tag::leaderOptions[]
        HealthCheck reachable = HealthCheck.polling(store::isReachable, Duration.ofSeconds(1));
        LeaderOptions options = LeaderOptions.of("pod-7").withHealthCheck(reachable);
        LeaderLatch latch = LeaderLatch.on(client, "/leaders/billing", options).runWhileLeader(task);
        // end::leaderOptions[]
        return latch;
    }

    void resign(LeaderLatch latch) {
        // tag::resign[]
        latch.resign(Duration.ofMinutes(1)); // lets another participant lead
        // end::resign[]
    }

    void leaderView() {
        // tag::leaderView[]
        LeaderView view = LeaderView.on(client, "/leaders/billing").start();
        view.addListener(leader -> System.out.println("leader: " + leader.map(Participant::id)));
        // end::leaderView[]
    }
}
