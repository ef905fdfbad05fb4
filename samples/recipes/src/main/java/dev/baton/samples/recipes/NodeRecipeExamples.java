package dev.baton.samples.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.barrier.DoubleBarrierEntry;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.queue.QueueOrder;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.queue.WorkQueueOptions;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** Examples for the client guide, and for the pages in {@code docs/recipes} on recipes that store data in znodes. */
final class NodeRecipeExamples {
    private final BatonClient client;

    NodeRecipeExamples(BatonClient client) {
        this.client = client;
    }

    TreeCache cache() throws InterruptedException {
        // tag::cache[]
        TreeCache settings = TreeCache.on(client, "/settings").start();
        settings.addListener(change -> System.out.println("changed: " + change.path()));
        if (settings.awaitReady(Duration.ofSeconds(10))) { // until then, the cache is empty
            System.out.println(settings.children("/settings"));
        }
        // end::cache[]
        return settings;
    }

    long counter() {
        // tag::counter[]
        DistributedCounter orders = DistributedCounter.on(client, "/counters/orders");
        long number = orders.addAndGet(1);
        // end::counter[]
        return number;
    }

    ListenerRegistration nodeValue() {
        // tag::nodeValue[]
        NodeValue<String> banner = NodeValue.on(client, "/settings/banner", DataCodec.utf8());
        ListenerRegistration changes = banner.addListener(text -> System.out.println(text.orElse("")));
        banner.set("closed today");
        banner.updateAndGet(text -> text.orElse("") + "!");
        // end::nodeValue[]
        return changes;
    }

    boolean compareAndSet(UnaryOperator<String> editor) {
        // tag::compareAndSet[]
        NodeValue<String> banner = NodeValue.on(client, "/settings/banner", DataCodec.utf8());
        NodeValue.Versioned<String> read = banner.getVersioned();
        String edited = editor.apply(read.value().orElse("")); // a person edits the text
        boolean saved = banner.compareAndSet(read, edited); // false if another client has changed it since
        // end::compareAndSet[]
        return saved;
    }

    long ids() {
        // tag::ids[]
        IdAllocator ids = IdAllocator.on(client, "/ids/invoices");
        long id = ids.next();
        // end::ids[]
        return id;
    }

    void barrier(Runnable migration) {
        // tag::barrier[]
        DistributedBarrier maintenance = DistributedBarrier.on(client, "/barriers/maintenance");
        maintenance.setBarrier();
        migration.run();
        maintenance.removeBarrier();
        // end::barrier[]
    }

    boolean awaitBarrier() throws InterruptedException {
        // tag::awaitBarrier[]
        boolean open = DistributedBarrier.on(client, "/barriers/maintenance").await(Duration.ofMinutes(10));
        // end::awaitBarrier[]
        return open;
    }

    void doubleBarrier() throws InterruptedException {
        // tag::doubleBarrier[]
        DistributedDoubleBarrier race = DistributedDoubleBarrier.on(client, "/barriers/race", 4);
        try (DoubleBarrierEntry entry = race.enter(Duration.ofMinutes(1))) {
            System.out.println("all four have entered");
            entry.leave(Duration.ofMinutes(5));
        }
        // end::doubleBarrier[]
    }

    boolean latch() throws InterruptedException {
        // tag::latch[]
        DistributedCountDownLatch loaded = DistributedCountDownLatch.on(client, "/latches/loaded", 3);
        loaded.countDown(); // each of three instances runs these lines
        boolean open = loaded.await(Duration.ofMinutes(1));
        // end::latch[]
        return open;
    }

    String simpleQueue() throws InterruptedException {
        // tag::simpleQueue[]
        SimpleQueue<String> queue = SimpleQueue.on(client, "/queues/greetings", DataCodec.utf8());
        queue.put("hello");
        String item = queue.take(Duration.ofSeconds(10));
        // end::simpleQueue[]
        return item;
    }

    WorkQueueConsumer consumer() {
        // tag::consumer[]
        WorkQueue<String> mails = WorkQueue.on(client, "/queues/mails", DataCodec.utf8());
        mails.put("welcome");
        WorkQueueConsumer consumer = mails.consume(4, item -> send(item.value())); // four at a time
        // end::consumer[]
        return consumer;
    }

    void shutDown(WorkQueueConsumer consumer) {
        // tag::consumerClose[]
        consumer.close(Duration.ofSeconds(20)); // on shutdown; waits for running handlers
        // end::consumerClose[]
    }

    void workQueue() throws InterruptedException {
        // tag::workQueue[]
        QueueOrder<String> urgentFirst = QueueOrder.priority(job -> job.startsWith("urgent") ? 1 : 7);
        WorkQueue<String> jobs = WorkQueue.on(client, "/queues/jobs", DataCodec.utf8(), urgentFirst);
        jobs.put("urgent: restart");
        try (WorkItem<String> job = jobs.take(Duration.ofSeconds(10))) {
            send(job.value());
            job.ack(); // without it, close() releases the item
        }
        // end::workQueue[]
    }

    WorkQueueConsumer retries() {
        // tag::retries[]
        WorkQueueOptions<Object> options =
                WorkQueueOptions.DEFAULT.withMaxAttempts(5).withBackoff(Duration.ofMillis(100), Duration.ofMinutes(5));
        WorkQueue<String> mails = WorkQueue.on(client, "/queues/retried", DataCodec.utf8(), options);
        WorkQueueConsumer consumer = mails.consume(4, mail -> {
            System.out.println("attempt " + mail.attempt()); // counted from 1
            send(mail.value());
        });
        // end::retries[]
        return consumer;
    }

    WorkQueueConsumer virtualThreads() {
        // tag::virtualThreads[]
        WorkQueueOptions<Object> options = WorkQueueOptions.DEFAULT.withVirtualThreads(true);
        WorkQueue<String> mails = WorkQueue.on(client, "/queues/slow", DataCodec.utf8(), options);
        WorkQueueConsumer consumer = mails.consume(5_000, mail -> send(mail.value()));
        // end::virtualThreads[]
        return consumer;
    }

    void delayed(WorkQueue<String> mails) {
        // tag::delayed[]
        mails.put("reminder", Duration.ofHours(1));
        // end::delayed[]
    }

    void deadLetters(WorkQueue<String> mails) {
        // tag::deadLetters[]
        mails.requeueDeadLetters(letter -> letter.lastError().contains("ConnectException"));
        mails.purgeDeadLetters(); // deletes the rest for good
        // end::deadLetters[]
    }

    private static void send(String mail) {
        if (mail.isEmpty()) {
            throw new IllegalStateException("cannot be sent");
        }
        System.out.println("sent " + mail);
    }

    PersistentNode persistentNode() throws InterruptedException {
        // tag::persistentNode[]
        PersistentNode address = PersistentNode.on(client, "/gateways/eu-1", "10.0.0.7".getBytes(UTF_8))
                .start();
        address.awaitCreated(Duration.ofSeconds(10));
        address.setData("10.0.0.8".getBytes(UTF_8));
        // end::persistentNode[]
        return address;
    }

    PersistentNode persistentTtlNode() {
        // tag::persistentTtlNode[]
        PersistentNode owner = PersistentNode.withTtl(
                        client, "/shards/7/owner", "10.0.0.7".getBytes(UTF_8), Duration.ofMinutes(2))
                .start();
        // end::persistentTtlNode[]
        return owner;
    }
}
