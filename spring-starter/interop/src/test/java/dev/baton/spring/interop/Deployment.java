package dev.baton.spring.interop;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.testing.EmbeddedBaton;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;
import org.springframework.boot.bootstrap.BootstrapContext;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;

/** A server and the applications of one scenario. */
final class Deployment implements AutoCloseable {
    private final String connectString;
    private final Runnable stopServer;
    private final BatonClient client;
    private final List<ConfigurableApplicationContext> applications = new CopyOnWriteArrayList<>();
    private final List<BootstrapContext> imports = new CopyOnWriteArrayList<>();

    Deployment() {
        this(EmbeddedBaton.start());
    }

    private Deployment(EmbeddedBaton server) {
        this(server.connectString(), server::close);
    }

    private Deployment(String connectString, Runnable stopServer) {
        this.connectString = connectString;
        this.stopServer = stopServer;
        this.client = BatonClient.connect(connectString);
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
    }

    static Deployment onApacheZooKeeper(Path dir) throws Exception {
        Properties configuration = new Properties();
        configuration.setProperty("clientPort", "0");
        configuration.setProperty("clientPortAddress", "127.0.0.1");
        configuration.setProperty("admin.enableServer", "false");
        ZooKeeperServerEmbedded server = ZooKeeperServerEmbedded.builder()
                .baseDir(dir)
                .configuration(configuration)
                .build();
        server.start();
        return new Deployment(server.getConnectionString(), server::close);
    }

    String connectString() {
        return connectString;
    }

    BatonClient client() {
        return client;
    }

    /** Returns a builder for the application "shop", in which only the given starter is enabled. */
    SpringApplicationBuilder application(Starter starter, Class<?> source) {
        return new SpringApplicationBuilder(source)
                .registerShutdownHook(false)
                .initializers(context -> applications.add(0, context))
                .addBootstrapRegistryInitializer(registry -> imports.add((BootstrapContext) registry))
                .properties(
                        starter.either("baton.enabled=false", "spring.cloud.zookeeper.enabled=false"),
                        starter.property("connect-string=" + connectString()),
                        "spring.config.import=" + starter.either("zookeeper:", "baton:"),
                        "spring.application.name=shop",
                        "spring.main.banner-mode=off",
                        "spring.cloud.loadbalancer.cache.enabled=false",
                        "server.port=0",
                        "server.address=127.0.0.1",
                        "management.endpoints.web.exposure.include=*",
                        "management.endpoint.health.show-details=always",
                        "baton.config.read-timeout=60s",
                        "baton.discovery.enabled=true",
                        "baton.discovery.read-timeout=60s",
                        "baton.discovery.drain-time=0s");
    }

    void put(String path, String value) {
        if (client.exists(path).isEmpty()) {
            client.create(path, value.getBytes(StandardCharsets.UTF_8), CreateOptions.DEFAULT.withParents());
        } else {
            client.setData(path, value.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Override
    public void close() {
        try (client) {
            applications.forEach(ConfigurableApplicationContext::close);
            // Close the Curator client of the config import, which Spring Cloud Zookeeper never does.
            imports.stream()
                    .filter(one -> one.isRegistered(CuratorFramework.class))
                    .forEach(one -> one.get(CuratorFramework.class).close());
        } finally {
            stopServer.run();
            System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
        }
    }
}
