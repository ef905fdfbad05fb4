package dev.baton.spring.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.config.BatonConfigAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import dev.baton.testing.EmbeddedBaton;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;

/** Tests that the application under test uses the test's server, whatever the order of the annotations. */
class BatonTestWithSpringTest {
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonConfigAutoConfiguration.class})
    static class Application {}

    @Nested
    @SpringBootTest(classes = Application.class)
    @BatonTest
    class SpringFirst {
        @Autowired
        private BatonClient ofApplication;

        @Test
        void bothClientsSeeTheSameTree(BatonClient ofTest) {
            ofTest.create("/orders", null);
            ofApplication.sync("/");
            assertThat(ofApplication.exists("/orders")).isPresent();
        }

        @Nested
        class Inner {
            @Test
            void usesTheServerOfTheOuterClass(EmbeddedBaton server, @Autowired BatonConnectionDetails details) {
                assertThat(details.getConnectString()).isEqualTo(server.connectString());
                assertThat(details.describeSource()).startsWith("@BatonTest on ");
            }
        }
    }

    /** The import has no "optional:", so the context starts only if the configuration can be read. */
    @Nested
    @BatonTest
    @SpringBootTest(
            classes = Application.class,
            properties = {"spring.config.import=baton:", "baton.config.read-timeout=60s"})
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    class BatonFirst {
        private final BatonClient ofApplication;

        BatonFirst(@Autowired BatonClient ofApplication) {
            this.ofApplication = ofApplication;
        }

        @Test
        void aConstructorReceivesTheClientOfTheApplication(@ConnectString String servers) {
            ofApplication.sync("/");
            assertThat(ofApplication.diagnostics().toString()).contains(servers);
        }
    }

    @SpringBootTest(classes = Application.class)
    @BatonTest
    abstract static class Contract {
        @Nested
        class Inherited {
            @Test
            void usesTheServerOfTheSubclass(@ConnectString String servers, @Autowired BatonConnectionDetails details) {
                assertThat(details.getConnectString()).isEqualTo(servers);
            }
        }
    }

    @Nested
    class FirstImplementation extends Contract {}

    @Nested
    class SecondImplementation extends Contract {}

    static class Database {
        @Value("${shop.db:default}")
        String url;
    }

    /** An application.yaml that enables the embedded server for development also applies to the tests. */
    @Nested
    @BatonTest
    @SpringBootTest(
            classes = {Application.class, Database.class},
            properties = {
                "spring.config.import=baton:/shop.yaml",
                "baton.config.read-timeout=60s",
                "baton.embedded.enabled=true"
            })
    @DirtiesContext(classMode = DirtiesContext.ClassMode.AFTER_EACH_TEST_METHOD)
    class EmbeddedServerEnabled {
        @BeforeAll
        static void publish(BatonClient client) {
            client.create("/shop.yaml", "shop.db: test-db".getBytes(StandardCharsets.UTF_8));
        }

        @RepeatedTest(2)
        void eachContextImportsFromTheServerOfTheTest(@Autowired Database database) {
            assertThat(database.url).isEqualTo("test-db");
        }
    }

    /** The annotations of a slice such as {@code @WebMvcTest}. Contacting the server would fail this import. */
    @Nested
    @OverrideAutoConfiguration(enabled = false)
    @SpringBootTest(
            classes = Database.class,
            properties = {"spring.config.import=baton:/shop.yaml", "baton.connect-string=127.0.0.1:1"})
    class Slice {
        @Test
        void startsWithoutTheServers(@Autowired Database database) {
            assertThat(database.url).isEqualTo("default");
        }
    }

    @Nested
    @BatonTest
    @OverrideAutoConfiguration(enabled = false)
    @SpringBootTest(
            classes = Database.class,
            properties = {"spring.config.import=baton:/slice.yaml", "baton.config.read-timeout=60s"})
    class SliceWithAServer {
        @BeforeAll
        static void publish(BatonClient client) {
            client.create("/slice.yaml", "shop.db: test-db".getBytes(StandardCharsets.UTF_8));
        }

        @Test
        void importsFromIt(@Autowired Database database) {
            assertThat(database.url).isEqualTo("test-db");
        }
    }

    @Test
    void aServerForEachTestIsRefused() {
        assertThatThrownBy(() -> new TestConnectionDetails(BatonTestWithSpringTest.class).getConnectString())
                .hasMessageContaining("Use @BatonTest with scope = CLASS");
    }

    @Test
    void otherTestClassesAreNotCustomized() {
        assertThat(AnnotatedClass.of(BatonTestWithSpringTest.class)).isNull();
    }
}
