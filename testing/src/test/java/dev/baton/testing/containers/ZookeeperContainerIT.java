package dev.baton.testing.containers;

/** Runs the suite with the released Apache ZooKeeper server. */
class ZookeeperContainerIT extends ContainerSuite {
    @Override
    ServerContainer<?> newContainer() {
        return new ZookeeperContainer(TestImages.zookeeper());
    }
}
