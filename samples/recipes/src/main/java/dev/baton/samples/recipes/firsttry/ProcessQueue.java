package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;

@SuppressWarnings("try")
final class ProcessQueue {
    private ProcessQueue() {}

    static void run(BatonClient client) throws Exception {
        WorkQueue<String> queue = WorkQueue.on(client, "/queues/jobs", DataCodec.utf8());
        queue.put("job-1");
        try (WorkQueueConsumer consumer = queue.consume(item -> System.out.println(item.value()))) {
            Thread.sleep(60_000);
        }
    }
}
