package dev.baton.samples.recipes.curator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.Perms;
import java.io.File;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.EphemeralType;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the znodes that each call and recipe of the migration guide writes with those that Curator writes: their
 * names, modes, data and ACLs. It records them inside Apache's server, because a client cannot recognize a container.
 */
@Timeout(120)
class SameZnodesTest {
    private static final byte[] DATA = {'7'};

    /** What Curator writes where it has no data, by default the host's address. Baton may write anything but null. */
    private static final String FILLER = "filler";

    private static final Map<String, Znode> WRITTEN = new ConcurrentHashMap<>();
    private static ServerCnxnFactory server;

    private record Znode(String mode, String data, List<ACL> acl) {}

    interface Call<C> {
        void run(C client) throws Exception;
    }

    static Stream<Arguments> calls() {
        CreateOptions options = CreateOptions.DEFAULT;
        return Stream.of(
                call("create", c -> c.create().forPath("/a", DATA), b -> b.create("/a", DATA)),
                call(
                        "creatingParentsIfNeeded",
                        c -> c.create().creatingParentsIfNeeded().forPath("/a/b/c", DATA),
                        b -> b.create("/a/b/c", DATA, options.withPersistentParents())),
                call(
                        "creatingParentContainersIfNeeded",
                        c -> c.create().creatingParentContainersIfNeeded().forPath("/a/b/c", DATA),
                        b -> b.create("/a/b/c", DATA, options.withParents())),
                call(
                        "withACL",
                        c -> c.create()
                                .creatingParentsIfNeeded()
                                .withACL(ZooDefs.Ids.READ_ACL_UNSAFE)
                                .forPath("/a/b", DATA),
                        b -> b.create(
                                "/a/b", DATA, options.withAcl(Acl.READ_ONLY).withPersistentParents())),
                call(
                        "orSetData",
                        c -> {
                            c.create().orSetData().creatingParentsIfNeeded().forPath("/a/b", new byte[1]);
                            c.create().orSetData().forPath("/a/b", DATA);
                        },
                        b -> {
                            b.create(
                                    "/a/b", new byte[1], options.withOverwrite().withPersistentParents());
                            b.create("/a/b", DATA, options.withOverwrite());
                        }),
                call(
                        "withProtection",
                        c -> c.create()
                                .withProtection()
                                .withMode(org.apache.zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL)
                                .forPath("/a-", DATA),
                        b -> b.create(
                                "/a-",
                                DATA,
                                CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL)
                                        .withProtection())),
                call(
                        "transaction",
                        c -> {
                            c.create().forPath("/a", DATA);
                            c.transaction()
                                    .forOperations(c.transactionOp().create().forPath("/a/b", DATA));
                        },
                        b -> {
                            b.create("/a", DATA);
                            b.transaction().create("/a/b", DATA).commit();
                        },
                        // Only here does Curator omit the namespace when it asks the provider.
                        "/a/b has another ACL"));
    }

    /** The snippets of the guide, each with the differences that the guide or the recipe's page describes. */
    static Stream<Arguments> recipes() {
        return Stream.of(
                snippet("mutex"),
                snippet("readWriteLock"),
                snippet("multiLock"),
                snippet("semaphore"),
                snippet("leaderLatch"),
                snippet("leaderSelector"),
                snippet("barrier"),
                snippet("doubleBarrier", "/barriers/inventory/ready is ephemeral"),
                snippet("atomicLong"),
                snippet("sharedCount"),
                snippet("sharedValue"),
                snippet("persistentNode"),
                snippet("groupMember", "/groups/shops/berlin has other data"),
                snippet("simpleQueue", "/queues/parcels is persistent"),
                snippet("workQueue"),
                snippet("discovery", "/services/prices/ID has other data"),
                snippet("nodes"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("recipes")
    @Tag("extended")
    void recipesWriteWhatCuratorsWrite(
            String name, Call<CuratorFramework> curatorCall, Call<BatonClient> batonCall, List<String> differences)
            throws Exception {
        callsWriteWhatCuratorsWrite(name, curatorCall, batonCall, differences);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("calls")
    void callsWriteWhatCuratorsWrite(
            String name, Call<CuratorFramework> curatorCall, Call<BatonClient> batonCall, List<String> differences)
            throws Exception {
        String servers = "127.0.0.1:" + server.getLocalPort();
        try (CuratorFramework curator = CuratorFrameworkFactory.builder()
                        .connectString(servers)
                        .namespace("curator-" + name)
                        .aclProvider(new CuratorAcls())
                        .defaultData(FILLER.getBytes(ISO_8859_1))
                        .retryPolicy(new RetryOneTime(100))
                        .build();
                BatonClient baton = BatonClient.connect(ClientOptions.of(servers)
                        .withAclProvider(path ->
                                List.of(Acl.OPEN.get(0), new Acl(Perms.READ, new AclId("ip", addressFor(path))))))) {
            curator.start();
            curatorCall.run(curator);
            batonCall.run(baton.namespace("/baton-" + name));

            // Some recipes write in the background.
            await().pollDelay(Duration.ZERO)
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(
                            () -> assertThat(differences(name)).containsExactlyInAnyOrderElementsOf(differences));
            assertThat(writtenBelow("/baton-" + name).values()).noneMatch(znode -> znode.data() == null);
        }
    }

    private static List<String> differences(String name) {
        Map<String, Znode> curator = writtenBelow("/curator-" + name);
        Map<String, Znode> baton = writtenBelow("/baton-" + name);
        assertThat(curator).isNotEmpty();
        List<String> found = new ArrayList<>();
        curator.forEach((path, theirs) -> {
            Znode ours = baton.get(path);
            if (ours == null) {
                found.add(path + " is missing");
                return;
            }
            if (!theirs.mode().equals(ours.mode())) {
                found.add(path + " is " + ours.mode());
            }
            if (!theirs.data().equals(FILLER) && !theirs.data().equals(ours.data())) {
                found.add(path + " has other data");
            }
            if (!theirs.acl().equals(ours.acl())) {
                found.add(path + " has another ACL");
            }
        });
        return found;
    }

    /** Returns the znodes by their relative path, without the random and the sequential parts of their names. */
    private static Map<String, Znode> writtenBelow(String root) {
        Map<String, Znode> found = new TreeMap<>();
        WRITTEN.forEach((path, znode) -> {
            if (path.startsWith(root + "/")) {
                String name = path.substring(root.length())
                        .replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}", "ID");
                found.put(name.replaceAll("\\d{10}$", "N"), znode);
            }
        });
        return found;
    }

    /** Returns an address for an ACL that shows which path the provider has received. */
    private static String addressFor(String path) {
        return "10.0.0." + path.split("/").length;
    }

    private static Arguments call(
            String name, Call<CuratorFramework> curator, Call<BatonClient> baton, String... differences) {
        return arguments(name, curator, baton, List.of(differences));
    }

    private static Arguments snippet(String name, String... differences) {
        Call<CuratorFramework> curator = client -> run(name, new WithCurator(client, shop(name, "/curator-")));
        Call<BatonClient> baton = client -> run(name, new WithBaton(client, shop(name, "/baton-")));
        return call(name, curator, baton, differences);
    }

    private static void run(String name, Object snippets) throws ReflectiveOperationException {
        snippets.getClass().getDeclaredMethod(name).invoke(snippets);
    }

    /** Returns a shop that shuts down once the snippet has a participant, which is an ephemeral znode. */
    private static Shop shop(String name, String library) {
        Class<?>[] types = {Shop.class};
        return (Shop) Proxy.newProxyInstance(Shop.class.getClassLoader(), types, (proxy, method, arguments) -> {
            if (method.getName().equals("prepare")) {
                ((Shop.Step) arguments[0]).run();
            } else if (method.getName().equals("awaitShutdown")) {
                await().pollDelay(Duration.ZERO)
                        .atMost(Duration.ofSeconds(60))
                        .until(() -> writtenBelow(library + name).values().stream()
                                .anyMatch(znode -> znode.mode().equals("ephemeral")));
            }
            return "";
        });
    }

    @BeforeAll
    static void startServer(@TempDir File directory) throws Exception {
        FileTxnSnapLog files = new FileTxnSnapLog(directory, directory);
        ZKDatabase database = new ZKDatabase(files) {
            @Override
            public DataTree createDataTree() {
                return new RecordingTree();
            }
        };
        server = ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", 0), 0);
        server.startup(new ZooKeeperServer(files, 2_000, -1, -1, -1, database, ""));
    }

    @AfterAll
    static void stopServer() {
        server.shutdown();
    }

    private static final class CuratorAcls implements ACLProvider {
        @Override
        public List<ACL> getDefaultAcl() {
            return ZooDefs.Ids.OPEN_ACL_UNSAFE;
        }

        @Override
        public List<ACL> getAclForPath(String path) {
            ACL marker = new ACL(ZooDefs.Perms.READ, new Id("ip", addressFor(path)));
            return new ArrayList<>(List.of(getDefaultAcl().get(0), marker)); // ZooKeeper calls contains(null)
        }
    }

    private static final class RecordingTree extends DataTree {
        @Override
        public void createNode(
                String path, byte[] data, List<ACL> acl, long owner, int parentVersion, long zxid, long time, Stat stat)
                throws KeeperException.NoNodeException, KeeperException.NodeExistsException {
            super.createNode(path, data, acl, owner, parentVersion, zxid, time, stat);
            String mode = owner == 0
                    ? "persistent"
                    : owner == EphemeralType.CONTAINER_EPHEMERAL_OWNER ? "a container" : "ephemeral";
            WRITTEN.put(path, new Znode(mode, text(data), acl));
        }

        @Override
        public Stat setData(String path, byte[] data, int version, long zxid, long time)
                throws KeeperException.NoNodeException {
            WRITTEN.computeIfPresent(path, (same, znode) -> new Znode(znode.mode(), text(data), znode.acl()));
            return super.setData(path, data, version, zxid, time);
        }

        private static String text(byte[] data) {
            return data == null ? null : new String(data, ISO_8859_1);
        }
    }
}
