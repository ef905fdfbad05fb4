package dev.baton.spring.interop.features;

import dev.baton.client.BatonClient;
import dev.baton.spring.shedlock.BatonLockProvider;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.zookeeper.curator.ZookeeperCuratorLockProvider;
import org.apache.curator.framework.CuratorFramework;
import org.springframework.context.annotation.Bean;

/** The intermediate release of a rolling migration from another ShedLock provider. */
class BothLockProviders {
    // tag::provider[]
    @Bean
    LockProvider lockProvider(CuratorFramework curator, BatonClient client) {
        LockProvider before = new ZookeeperCuratorLockProvider(curator);
        LockProvider after = new BatonLockProvider(client, "/shedlock/shop");
        return task -> before.lock(task).flatMap(oldLock -> {
            Optional<SimpleLock> newLock = Optional.empty();
            try {
                newLock = after.lock(task);
            } finally {
                if (newLock.isEmpty()) {
                    oldLock.unlock();
                }
            }
            return newLock.<SimpleLock>map(held -> () -> {
                held.unlock();
                oldLock.unlock();
            });
        });
    }
    // end::provider[]
}
