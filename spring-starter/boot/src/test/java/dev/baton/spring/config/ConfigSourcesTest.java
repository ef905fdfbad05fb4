package dev.baton.spring.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.SaslOptions;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.server.BatonServer;
import dev.baton.server.config.ConfigLoader;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.embedded.BatonEmbeddedAutoConfiguration;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;

/** Checks each kind of import, and that no error makes it fall back to defaults. Each test has its own paths. */
@Timeout(180)
@ExtendWith(OutputCaptureExtension.class)
class ConfigSourcesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final List<Acl> SECRET = List.of(new Acl(Perms.ALL, new AclId("sasl", "shop")));
    private static final String[] LOGIN = {"baton.sasl.username=shop", "baton.sasl.password=right"};

    private static BatonServer server;
    private static BatonClient client;

    @TempDir
    private Path dir;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        System.setProperty(LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE);
        Path jaas = Files.writeString(
                home.resolve("jaas.conf"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_shop=\"right\"; };");
        Path file = Files.write(
                home.resolve("zoo.cfg"),
                List.of(
                        "dataDir=" + home.resolve("data"),
                        "clientPort=0",
                        "clientPortAddress=127.0.0.1",
                        "preAllocSize=64",
                        "admin.enableServer=false",
                        "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                        "java.security.auth.login.config=" + jaas));
        server = BatonServer.start(
                ConfigLoader.load(file, new Properties(), false).options());
        client = BatonClient.connect(
                ClientOptions.of(server.connectString()).withSasl(SaslOptions.digestMd5("shop", "right")));
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
        System.clearProperty(LoggingSystem.SYSTEM_PROPERTY);
    }

    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonConfigAutoConfiguration.class})
    static class Application {}

    /** Starts an application whose application.properties has these lines. */
    private ConfigurableApplicationContext run(String location, String... lines) throws IOException {
        List<String> all = new ArrayList<>(List.of(
                "spring.config.import=" + location,
                "baton.connect-string=" + server.connectString(),
                "baton.config.read-timeout=30s",
                "baton.config.refresh-pause=10ms",
                "baton.config.last-known-dir=" + dir.resolve("copies").toUri()));
        all.addAll(List.of(lines));
        Files.write(dir.resolve("application.properties"), all);
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .run("--spring.config.location=" + dir.toUri());
    }

    private static void put(String path, String value) {
        client.create(
                path,
                value.getBytes(StandardCharsets.UTF_8),
                CreateOptions.DEFAULT.withParents().withOverwrite());
    }

    private static String db(ConfigurableApplicationContext application) {
        return application.getEnvironment().getProperty("shop.db", "default");
    }

    private String dbAtStartup(String location, String... lines) throws IOException {
        try (ConfigurableApplicationContext application = run(location, lines)) {
            return db(application);
        }
    }

    private static void awaitDb(ConfigurableApplicationContext application, String expected) {
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(db(application)).isEqualTo(expected));
    }

    private String copies() throws IOException {
        StringBuilder all = new StringBuilder();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dir.resolve("copies"), "*.properties")) {
            for (Path file : files) {
                all.append(Files.readString(file));
            }
        }
        return all.toString();
    }

    @ParameterizedTest
    @CsvSource({
        "baton:, /config/root/shop/db, /config/root, root",
        "baton:, /config/inner/shop/db, /config/inner/shop, inner",
        "baton:, /config/leaf/shop/db, /config/leaf/shop/db, leaf",
        "baton:/secret/tree, /secret/tree/shop/db, /secret/tree/shop/db, unused",
        "baton:/secret/doc.properties, /secret/doc.properties, /secret/doc.properties, unused",
    })
    void aMissingPermissionStopsTheStartAndKeepsTheCopy(String location, String znode, String secret, String name)
            throws Exception {
        put(znode, znode.endsWith(".properties") ? "shop.db=prod-db" : "prod-db");
        String application = "spring.application.name=" + name;
        run(location, application).close();
        client.setAcl(secret, SECRET);

        assertThatExceptionOfType(BatonConfigurationException.class)
                .isThrownBy(() -> run(location, application, "baton.auth[0].credentials=shop:wrong")
                        .close())
                .withMessageContaining("no permission to read " + secret)
                .satisfies(e -> assertThat(e.action()).contains("BatonClientCustomizer"));
        assertThat(copies()).contains("prod-db");
    }

    @Test
    void saslAppliesToTheImportAndTheAclToNewZnodes(CapturedOutput output) throws Exception {
        put("/config/sasl/shop/db", "prod-db");
        client.setAcl("/config/sasl/shop/db", SECRET);
        String name = "spring.application.name=sasl";

        try (ConfigurableApplicationContext application =
                run("baton:", name, LOGIN[0], LOGIN[1], "baton.acl=auth::cdrwa")) {
            assertThat(db(application)).isEqualTo("prod-db");
            application.getBean(BatonClient.class).create("/created", null);
            assertThat(client.getAcl("/created").acl()).isEqualTo(SECRET);
        }

        assertThatThrownBy(() -> run("baton:", name, LOGIN[0], "baton.sasl.password=wrong"))
                .hasMessageContaining("the server rejected the credentials");
        try (ConfigurableApplicationContext application = run("optional:baton:", name)) {
            assertThat(db(application)).isEqualTo("prod-db");
            assertThat(output).contains("last known copy of /config/sasl: the client has no permission");
        }
    }

    @Test
    @Tag("extended")
    void aWipedEnsembleReplacesNeitherThePropertiesNorTheCopy(CapturedOutput output) throws Exception {
        int port;
        ConfigurableApplicationContext running;
        String[] lines;
        try (TestServer old = TestServer.start(dir.resolve("old"));
                BatonClient writer = BatonClient.connect(old.connectString())) {
            writer.create(
                    "/config/wiped/shop/db",
                    "prod-db".getBytes(StandardCharsets.UTF_8),
                    CreateOptions.DEFAULT.withParents());
            port = old.clientPort();
            lines = new String[] {
                "spring.application.name=wiped",
                "baton.connect-string=" + old.connectString(),
                "baton.session-timeout=1s"
            };
            running = run("baton:", lines);
            writer.create("/config/wiped/following", null);
            await().atMost(PATIENCE).until(() -> running.getEnvironment().containsProperty("following"));
        }
        try (running;
                TestServer empty = TestServer.start(dir.resolve("empty"), port);
                BatonClient writer = BatonClient.connect(empty.connectString())) {
            await().atMost(PATIENCE)
                    .until(() -> db(running).equals("default")
                            || output.toString().contains("keeping the current properties from /config/wiped"));
            assertThat(db(running)).isEqualTo("prod-db");

            // Simulate a restore that has only just begun.
            writer.create("/config/application/other", null, CreateOptions.DEFAULT.withParents());
            writer.create("/config/wiped", null);
            try (ConfigurableApplicationContext restarted = run("baton:", lines)) {
                assertThat(db(restarted)).isEqualTo("prod-db");
            }
            assertThat(copies()).contains("prod-db");
            running.close();
        }
    }

    @Test
    void aSubtreeThatWasDeletedWhileTheApplicationWasDownComesFromTheCopy(CapturedOutput output) throws Exception {
        put("/gone/orders/shop.db", "prod-db");
        String[] lines = {"baton.config.root=/gone", "baton.config.name=orders", "spring.application.name=orders"};
        run("baton:", lines).close();
        client.delete("/gone/orders/shop.db");
        client.delete("/gone/orders");

        try (ConfigurableApplicationContext application = run("baton:", lines)) {
            assertThat(db(application)).isEqualTo("prod-db");
        }
        assertThat(output).contains("the servers have no properties at", "last known copy of /gone/orders");
    }

    @Test
    void aDeletionThatTheApplicationWitnessesApplies() throws Exception {
        put("/config/deleted/shop.db", "shared-db");
        put("/config/deleted,default/shop.db", "special-db");

        try (ConfigurableApplicationContext application = run("baton:", "baton.config.name=deleted")) {
            put("/config/deleted,default/shop.db", "followed-db");
            awaitDb(application, "followed-db");
            client.transaction()
                    .delete("/config/deleted,default/shop.db")
                    .delete("/config/deleted,default")
                    .commit();
            awaitDb(application, "shared-db");
        }
        assertThat(copies()).doesNotContain("followed-db");
    }

    /**
     * A profile's znodes must override its local file. {@code ConfigPrecedenceTest} compares the whole order with
     * Spring Cloud Zookeeper.
     */
    @Test
    void theZnodesOfAProfileWinAgainstItsLocalFile() throws Exception {
        put("/config/profiled,prod/shop/db", "remote-prod");
        Files.writeString(dir.resolve("application-prod.properties"), "shop.db=local-prod");

        try (ConfigurableApplicationContext application =
                run("baton:", "spring.application.name=profiled", "spring.profiles.active=prod")) {
            assertThat(db(application)).isEqualTo("remote-prod");
        }
    }

    @Test
    void theImportUsesTheServersOfAProfile() throws Exception {
        put("/prod/config/application/shop.db", "prod-db");
        Files.writeString(
                dir.resolve("application-prod.properties"), "baton.connect-string=" + server.connectString() + "/prod");

        assertThat(dbAtStartup("baton:", "spring.profiles.active=prod")).isEqualTo("prod-db");
    }

    @Test
    void aProfileCanReplaceTheServersWithTheEmbeddedOne(CapturedOutput output) throws Exception {
        put("/config/developed/shop.db", "prod-db");
        Files.writeString(dir.resolve("application-dev.properties"), "baton.embedded.enabled=true");

        try (ConfigurableApplicationContext application = run(
                "optional:baton:",
                "spring.application.name=developed",
                "spring.profiles.active=dev",
                "spring.main.sources=" + BatonEmbeddedAutoConfiguration.class.getName())) {
            assertThat(db(application)).isEqualTo("default");
            assertThat(output).contains("only after the beans have been created");
            application
                    .getBean(BatonClient.class)
                    .create(
                            "/config/developed/shop.db",
                            "dev-db".getBytes(StandardCharsets.UTF_8),
                            CreateOptions.DEFAULT.withParents());
            awaitDb(application, "dev-db");
        }
    }

    @Test
    void anySubtreeCanBeImported() throws Exception {
        put("/shared/my_sql/shop/db", "first");
        put("/shared/my/sql/shop/user", "ann");

        try (ConfigurableApplicationContext application = run("baton:/shared/my_sql;/shared/my/sql")) {
            assertThat(db(application)).isEqualTo("first");
            assertThat(application.getEnvironment().getProperty("shop.user")).isEqualTo("ann");
            assertThat(copies()).as("each path has its own copy").contains("first", "ann");

            put("/shared/my_sql/shop/db", "second");
            awaitDb(application, "second");
        }
    }

    @Test
    void anOptionalPathCanBecomeASubtreeOrAStore() throws Exception {
        try (ConfigurableApplicationContext application = run("optional:baton:/later/tree;/later/store")) {
            put("/later/tree/shop.db", "from the tree");
            awaitDb(application, "from the tree");

            ConfigStore.on(client, "/later/store")
                    .publish(ConfigUpdate.of(Map.of("shop.db", "from the store"), "ann", "test"));
            awaitDb(application, "from the store");
            assertThat(application.getEnvironment().getProperty("current")).isNull();
        }
    }

    @Test
    void aDocumentThatDoesNotMeanWhatItShowsLoadsWithAWarning(CapturedOutput output) throws Exception {
        put("/docs/flawed.yaml", "shop:\n  db: first\n\u00a0\u00a0tax: 19\n");
        put("/docs/flawed.properties", "shop.tax=19\nshop.tax=7\n");

        try (ConfigurableApplicationContext application = run("baton:/docs/flawed.yaml;/docs/flawed.properties")) {
            assertThat(application.getEnvironment().getProperty("shop.tax")).isEqualTo("7");
            assertThat(output)
                    .contains("/docs/flawed.yaml has a no-break space in line 3")
                    .contains("/docs/flawed.properties has the key shop.tax more than once");

            put("/docs/flawed.yaml", "shop:\n  db: second\n  na\u200bme: x\n");
            awaitDb(application, "second");
            assertThat(output).contains("/docs/flawed.yaml has an invisible character in the key shop.na<U+200B>me");
        }
    }

    @Test
    void aZnodeCanHoldADocument(CapturedOutput output) throws Exception {
        put("/docs/shop.yaml", """
                shop:
                  db: any
                  cities: [Bonn, Kiel]
                ---
                spring.config.activate.on-profile: prod & !eu
                shop:
                  db: prod
                  cities: [Köln]
                ---
                spring.config.activate.on-profile: [test, dev]
                shop.db: test
                """);
        put("/docs/greeting", "shop.greeting=Grüße");

        try (ConfigurableApplicationContext application =
                run("baton:/docs/shop.yaml,baton:/docs/greeting[.properties]", "spring.profiles.active=prod")) {
            assertThat(db(application)).isEqualTo("prod");
            assertThat(Binder.get(application.getEnvironment())
                            .bind("shop.cities", String[].class)
                            .get())
                    .containsExactly("Köln");
            assertThat(application.getEnvironment().getProperty("shop.greeting"))
                    .isEqualTo("Grüße");

            put("/docs/shop.yaml", "shop.db: [s3cret");
            await().atMost(PATIENCE)
                    .until(() -> output.toString().contains("keeping the current properties from /docs/shop.yaml"));
            assertThat(db(application)).isEqualTo("prod");
            assertThat(output).doesNotContain("s3cret");

            put("/docs/shop.yaml", "shop.db: repaired");
            awaitDb(application, "repaired");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/bad/syntax.yaml, , 'a: [', the document cannot be used",
        "/bad/import.yml, , 'spring.config.import: other.yaml', works only in a local file",
        "/bad/properties.yaml, , 'shop.db=prod', is not a YAML mapping",
        "/bad/list.yaml, , '- shop.db: prod', is not a YAML mapping",
        "/bad/hintless, , 'a: 1', has data instead of children",
        "/bad/format, [.json], '{}', the format must be",
        "/bad/never-filled.yaml, , '', nothing is stored there",
    })
    void aDocumentThatCannotBeUsedStopsTheStart(String path, String hint, String data, String message)
            throws Exception {
        put(path, data);

        assertThatThrownBy(() -> run("baton:" + path + (hint == null ? "" : hint)))
                .isInstanceOf(BatonConfigurationException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16", "UTF-16LE"})
    void aDocumentInAnotherEncodingStopsTheStart(Charset charset) {
        String path = "/" + charset + ".properties";
        // Without an accent and a byte order mark, UTF-16 is also valid UTF-8.
        boolean utf16 = charset.name().startsWith("UTF-16");
        client.create(path, (utf16 ? "shop.db=Bonn" : "shop.db=Köln").getBytes(charset));

        assertThatThrownBy(() -> run("baton:" + path).close()).hasMessageContaining(utf16 ? "UTF-16" : "is not UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"properties", "yaml"})
    void aByteOrderMarkIsNotPartOfTheFirstKey(String extension) throws Exception {
        put("/docs/marked." + extension, "\uFEFFshop.homeTown: Köln\r\n");

        try (ConfigurableApplicationContext application = run("baton:/docs/marked." + extension)) {
            assertThat(application.getEnvironment().getProperty("shop.homeTown"))
                    .isEqualTo("Köln");
        }
    }

    @Test
    void aLaterPartOfADocumentOverridesAnotherSpellingOfAKey() throws Exception {
        put("/docs/spelling.yaml", "shop.pool-size: 1\n---\nshop.poolSize: 50");

        try (ConfigurableApplicationContext application = run("baton:/docs/spelling.yaml")) {
            assertThat(application.getEnvironment().getProperty("shop.pool-size"))
                    .isEqualTo("50");
        }
    }

    @Test
    void aLaterPartOfADocumentKeepsSimilarKeys() throws Exception {
        put("/docs/similar.yaml", "lang.c++: kept\npages: {404: kept}\n---\nlang.c: new\npages: {500: new}");

        try (ConfigurableApplicationContext application = run("baton:/docs/similar.yaml")) {
            assertThat(List.of("lang.c++", "pages[404]"))
                    .map(application.getEnvironment()::getProperty)
                    .containsOnly("kept");
        }
    }

    /**
     * An empty document must count as missing, because a script such as {@code baton set PATH "$(cat mistyped.yaml)"}
     * can erase one by accident.
     */
    @Test
    void anErasedDocumentCountsAsMissing() throws Exception {
        put("/docs/erased.yaml", "shop.db: prod-db");
        run("baton:/docs/erased.yaml").close();

        put("/docs/erased.yaml", "");
        assertThat(dbAtStartup("baton:/docs/erased.yaml")).isEqualTo("prod-db");

        put("/docs/erased.yaml", "# intentionally empty");
        assertThat(dbAtStartup("baton:/docs/erased.yaml")).isEqualTo("default");
    }

    @Test
    void anEmptiedSubtreeCausesAWarningAndKeepsTheCopy(CapturedOutput output) throws Exception {
        put("/emptied/shop.db", "prod-db");
        run("baton:/emptied").close();
        client.delete("/emptied/shop.db");

        run("baton:/emptied").close();

        assertThat(output).contains("the servers have no properties at [/emptied]");
        assertThat(copies()).contains("prod-db");
    }

    @Test
    void deletingAllPropertiesOfARunningApplicationKeepsTheCopy() throws Exception {
        put("/cleared/shop.db", "first-db");

        try (ConfigurableApplicationContext application = run("baton:/cleared")) {
            put("/cleared/shop.db", "followed-db");
            awaitDb(application, "followed-db");
            client.delete("/cleared/shop.db");
            awaitDb(application, "default");
        }
        assertThat(copies()).contains("followed-db");
    }

    @Test
    void anOptionalImportWithoutACopyWarnsOfAMissingPermission(CapturedOutput output) throws Exception {
        put("/optional/shop.db", "prod-db");
        client.setAcl("/optional", SECRET);

        run("optional:baton:/optional").close();

        assertThat(output).contains("starting without the configuration at /optional: the client has no permission");
    }

    @Test
    void emptyPathsInANewEnsembleReplaceNeitherThePropertiesNorTheCopy(CapturedOutput output) throws Exception {
        put("/config/prepared/shop/db", "prod-db");
        run("baton:", "baton.config.name=prepared").close();
        put("/rebuilt/config/prepared/shop", "");

        try (ConfigurableApplicationContext application = run(
                "baton:",
                "baton.config.name=prepared",
                "baton.connect-string=" + server.connectString() + "/rebuilt")) {
            await().atMost(PATIENCE)
                    .until(() -> db(application).equals("default")
                            || output.toString().contains("keeping the current properties from /config/prepared"));
            assertThat(db(application)).isEqualTo("prod-db");
        }
        assertThat(copies()).contains("prod-db");
    }

    @Test
    void aSubtreeCanConsistOfEmptyProperties() throws Exception {
        put("/config/blank/shop/db", "");

        assertThat(dbAtStartup("baton:", "baton.config.name=blank")).isEmpty();
        assertThat(dbAtStartup("baton:", "baton.config.name=blank"))
                .as("with a copy")
                .isEmpty();
    }

    @Test
    void theCopyOfADocumentIsNotUsedWithOtherProfiles() throws Exception {
        String location = "baton:/docs/profiles.yaml";
        put("/docs/profiles.yaml", "shop.db: test-db\n---\nspring.config.activate.on-profile: prod\nshop.db: prod-db");
        run(location, "spring.profiles.active=prod").close();
        run(location).close();
        client.delete("/docs/profiles.yaml");

        assertThat(dbAtStartup(location, "spring.profiles.active=prod")).isEqualTo("prod-db");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0\0", "#baton\nshop.db=\\u12"})
    void aDamagedCopyIsNotMistakenForAnEmptyOne(String content) throws Exception {
        Path copy = Files.createDirectory(dir.resolve("copies")).resolve("config_damaged.znodes.properties");
        Files.writeString(copy, content);

        assertThatThrownBy(() -> run("baton:", "baton.config.name=damaged").close())
                .isInstanceOf(BatonConfigurationException.class)
                .hasMessageContaining(copy.toString());
        assertThat(copy).hasContent(content);
    }

    @Test
    void anUnwritableCopyIsReported(CapturedOutput output) throws Exception {
        put("/unwritable/shop.db", "prod-db");
        Files.createFile(dir.resolve("copies"));

        assertThat(dbAtStartup("baton:/unwritable")).isEqualTo("prod-db");
        assertThat(output).contains("cannot write the last known copy");
    }

    @ParameterizedTest
    @CsvSource({"/producer, acks", "/clients, versions/api"})
    void aPlainSubtreeCanUseTheNamesOfAStore(String path, String znode) throws Exception {
        put(path + "/" + znode, "1");

        try (ConfigurableApplicationContext application = run("baton:" + path)) {
            assertThat(application.getEnvironment().getProperty(znode.replace('/', '.')))
                    .isEqualTo("1");
            put(path + "/shop.db", "prod-db");
            awaitDb(application, "prod-db");
        }
    }

    @Test
    void aStoreWithSubscribersButNoVersionStopsTheStart() throws Exception {
        put("/unpublished/acks/instance", "{}");

        assertThatThrownBy(() -> run("baton:/unpublished").close()).hasMessageContaining("no version is published");
    }

    @Test
    void versionsCanBePublishedAtADefaultPath() throws Exception {
        ConfigStore store = ConfigStore.on(client, "/config/published");
        store.publish(ConfigUpdate.of(Map.of("shop.db", "first"), "ann", "test"));

        try (ConfigurableApplicationContext application = run("baton:", "baton.config.name=published")) {
            assertThat(db(application)).isEqualTo("first");
            store.publish(ConfigUpdate.of(Map.of("shop.db", "second"), "ann", "test"));
            awaitDb(application, "second");
        }
    }

    /** Spring Cloud's refresh endpoint runs the import again, and must keep the properties that it cannot read. */
    @Test
    void aManualRefreshKeepsThePropertiesThatItCannotRead() throws Exception {
        put("/refreshed/shop.db", "prod-db");

        try (ConfigurableApplicationContext application = run(
                "optional:baton:/refreshed",
                "baton.config.last-known-dir=",
                "spring.main.sources=" + RefreshAutoConfiguration.class.getName())) {
            client.setAcl("/refreshed", SECRET);

            assertThat(application.getBean(ContextRefresher.class).refresh()).doesNotContain("shop.db");
            assertThat(db(application)).isEqualTo("prod-db");
        }
    }

    @Test
    void aManualRefreshDoesNotRestoreDeletedPropertiesFromTheCopy() throws Exception {
        put("/deleted/shop.db", "first-db");

        try (ConfigurableApplicationContext application =
                run("baton:/deleted", "spring.main.sources=" + RefreshAutoConfiguration.class.getName())) {
            put("/deleted/shop.db", "followed-db");
            awaitDb(application, "followed-db");
            client.delete("/deleted/shop.db");
            awaitDb(application, "default");
            client.delete("/deleted");

            assertThat(application.getBean(ContextRefresher.class).refresh()).doesNotContain("shop.db");
        }
    }
}
