package dev.baton.benchmarks.clients;

import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;

/** Adapts Curator, on top of Apache ZooKeeper's client. */
public record CuratorBenchClient(CuratorFramework client) implements BenchClient {
    private static final int CONNECT_WITHIN_SECONDS = 15;

    static CuratorBenchClient connected(int port) throws InterruptedException {
        CuratorFramework client = CuratorFrameworkFactory.newClient("127.0.0.1:" + port, new RetryNTimes(3, 100));
        client.start();
        if (!client.blockUntilConnected(CONNECT_WITHIN_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("Curator failed to connect");
        }
        return new CuratorBenchClient(client);
    }

    @Override
    public Lock lock(String path) {
        var mutex = new InterProcessMutex(client, path);
        return new Lock() {
            @Override
            public void acquire() throws Exception {
                mutex.acquire();
            }

            @Override
            public void release() throws Exception {
                mutex.release();
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
