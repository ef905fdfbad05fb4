package dev.baton.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.testing.EmbeddedEnsemble;
import dev.baton.testing.harness.DatabaseServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A copy of {@code samples/shop}, built and started the way a user would, but without containers. */
final class Shop implements AutoCloseable {
    static final Path CHECKOUT = Path.of("..", "..").toAbsolutePath().normalize();
    private static final List<String> INSTANCES = List.of("inventory-1", "inventory-2", "orders-1", "orders-2");
    private static final String CONFIGURATION = "/config/inventory/";

    private final DatabaseServer database;
    private final EmbeddedEnsemble servers;
    private final Map<String, Instance> instances = new LinkedHashMap<>();

    private Shop(Path folder, Path copy, Map<String, String> environment) throws IOException, InterruptedException {
        // PostgreSQL may run as another user, who has to reach its directory.
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx--x--x"));
        database = DatabaseServer.startPostgres(Files.createDirectory(folder.resolve("database")));
        servers = EmbeddedEnsemble.start(3);
        String compose = Files.readString(copy.resolve("compose.yaml"))
                .replace("zoo1:2181,zoo2:2181,zoo3:2181", servers.connectString())
                .replaceAll("jdbc:postgresql://database/.*", database.url());
        for (String name : INSTANCES) {
            instances.put(
                    name,
                    new Instance(name, ComposeService.read(compose, copy, name).with(environment), folder));
        }
    }

    /**
     * Copies the sample to a folder, builds and tests both services there, and starts everything.
     *
     * @param environment additional environment variables for the instances
     */
    static Shop start(Path folder, Map<String, String> environment, String... mavenOptions)
            throws IOException, InterruptedException {
        Path copy = folder.resolve("shop");
        copy(CHECKOUT.resolve("samples/shop"), copy);
        build(folder, copy, mavenOptions);
        Shop shop = new Shop(folder, copy, environment);
        try {
            for (String service : List.of("inventory", "orders")) {
                shop.update(Files.readString(copy.resolve(service + "/src/main/resources/schema.sql")));
            }
            shop.instances.values().forEach(Instance::start);
            shop.instances.values().forEach(Instance::awaitReady);
            return shop;
        } catch (SQLException | RuntimeException e) {
            String logs = shop.logs();
            shop.close();
            throw new IllegalStateException("the shop does not start:\n" + logs, e);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path relative = from.relativize(file);
                if (!relative.toString().contains("target")) {
                    Files.createDirectories(to.resolve(relative).getParent());
                    Files.copy(file, to.resolve(relative));
                }
            }
        }
    }

    /** Builds the project in {@code copy} with its tests, and writes Maven's output to {@code build.log}. */
    static void build(Path folder, Path copy, String... options) throws IOException, InterruptedException {
        try (LocalRepository repository = LocalRepository.create(folder.resolve("repository"), CHECKOUT)) {
            Path output = folder.resolve("build.log");
            ProcessBuilder maven = new ProcessBuilder(
                            Path.of(System.getProperty("baton.test.maven"), "bin", "mvn")
                                    .toString(),
                            "-B",
                            "-ntp",
                            "-T2",
                            "-Dmaven.repo.local=" + repository.folder(),
                            "package")
                    .directory(copy.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile());
            maven.command().addAll(List.of(options));
            maven.environment().put("MAVEN_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
            Process process = maven.start();
            try {
                assertThat(process.waitFor(20, TimeUnit.MINUTES)).isTrue();
            } finally {
                process.destroyForcibly();
            }
            assertThat(process.exitValue()).as("%s", Files.readString(output)).isZero();
        }
    }

    EmbeddedEnsemble servers() {
        return servers;
    }

    Instance instance(String name) {
        return instances.get(name);
    }

    /** Changes a property of the inventory, and waits until both instances have applied it. */
    void configure(String property, String value) {
        String path = CONFIGURATION + property;
        byte[] data = value.getBytes(StandardCharsets.UTF_8);
        Map<Instance, Integer> before = refreshes();
        try (BatonClient client = BatonClient.connect(servers.connectString())) {
            if (client.exists(path).isPresent()) {
                client.setData(path, data);
            } else {
                client.create(path, data, CreateOptions.DEFAULT.withParents());
            }
        }
        await(property)
                .atMost(Instance.PATIENCE)
                .until(() ->
                        refreshes().entrySet().stream().allMatch(now -> now.getValue() > before.get(now.getKey())));
    }

    private Map<Instance, Integer> refreshes() {
        Map<Instance, Integer> refreshes = new LinkedHashMap<>();
        for (Instance instance : List.of(instance("inventory-1"), instance("inventory-2"))) {
            refreshes.put(instance, instance.process().output().split("the configuration has changed", -1).length);
        }
        return refreshes;
    }

    /** Runs a single-column query and returns its rows. */
    <T> List<T> query(Class<T> type, String sql) throws SQLException {
        try (Connection connection = connect();
                ResultSet rows = connection.createStatement().executeQuery(sql)) {
            List<T> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getObject(1, type));
            }
            return values;
        }
    }

    void update(String sql) throws SQLException {
        try (Connection connection = connect()) {
            connection.createStatement().executeUpdate(sql);
        }
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(database.url());
    }

    /** Returns the output of all processes. */
    String logs() {
        StringBuilder logs = new StringBuilder();
        instances.forEach((name, instance) -> logs.append(name)
                .append(":\n")
                .append(instance.process().output())
                .append('\n'));
        return logs.toString();
    }

    @Override
    public void close() {
        instances.values().forEach(Instance::close);
        database.close();
        servers.close();
    }
}
