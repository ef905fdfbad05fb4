package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Test classes that {@link BatonExtensionTest} runs. The build does not run them directly, because some of them must
 * fail.
 */
final class ExtensionFixtures {
    private ExtensionFixtures() {}

    /** The parameters that the fixtures have received. */
    static final class Log {
        private static final List<EmbeddedBaton> SERVERS = new CopyOnWriteArrayList<>();
        private static final List<BatonClient> CLIENTS = new CopyOnWriteArrayList<>();
        private static final List<String> SESSIONS = new CopyOnWriteArrayList<>();

        private Log() {}

        static void clear() {
            SERVERS.clear();
            CLIENTS.clear();
            SESSIONS.clear();
        }

        static void add(EmbeddedBaton server, BatonClient... clients) {
            SERVERS.add(server);
            for (BatonClient client : clients) {
                CLIENTS.add(client);
                // Include the server's address, because two servers that start in the same millisecond use the same
                // session ids.
                SESSIONS.add(server.connectString() + "/" + client.sessionId());
            }
        }

        static List<EmbeddedBaton> servers() {
            return SERVERS;
        }

        static List<BatonClient> clients() {
            return CLIENTS;
        }

        static List<String> sessions() {
            return SESSIONS;
        }
    }

    @BatonTest
    static class PerClass {
        @Test
        void one(EmbeddedBaton server, BatonClient client) {
            Log.add(server, client);
        }

        @Test
        void two(EmbeddedBaton server) {
            Log.add(server);
        }
    }

    @BatonTest(scope = BatonTest.Scope.METHOD)
    static class PerMethod {
        @BeforeEach
        void remember(EmbeddedBaton server, BatonClient client) {
            Log.add(server, client);
            client.create("/node", null);
        }

        @Test
        void one(EmbeddedBaton server, BatonClient client) {
            assertThat(Log.servers().get(Log.servers().size() - 1)).isSameAs(server);
            assertThat(client.exists("/node")).isPresent();
        }

        @Test
        void two(BatonClient client) {
            assertThat(client.exists("/node")).isPresent();
        }
    }

    @BatonTest(sessionTimeoutMillis = 54_321)
    static class TwoClients {
        @BeforeEach
        void before(EmbeddedBaton server, BatonClient client) {
            Log.add(server, client);
        }

        @Test
        void test(BatonClient one, BatonClient two, EmbeddedBaton server) {
            Log.add(server, one, two);
            assertThat(one.sessionTimeout()).isEqualTo(Duration.ofMillis(54_321));
            assertThat(server.sessionCount()).isEqualTo(3);
        }
    }

    @BatonTest
    static class Everywhere {
        private static String address;
        private final BatonClient own;

        Everywhere(EmbeddedBaton server, BatonClient client) {
            this.own = client;
            Log.add(server, client);
        }

        @BeforeAll
        static void beforeAll(@ConnectString String servers, EmbeddedBaton server, BatonClient client) {
            address = servers;
            Log.add(server, client);
        }

        @Test
        void test(TestEnsemble ensemble, TestMember member, BatonClient blocking, @ConnectString String servers) {
            assertThat(ensemble.connectString()).isEqualTo(address).isEqualTo(servers);
            assertThat(member.connectString()).isEqualTo(address);
            assertThat(blocking.exists("/")).isPresent();
            assertThat(own.state().isConnected()).isTrue();
        }

        @Test
        void theClientOfAnotherInstanceIsClosed() {
            assertThat(own.state().isConnected()).isTrue();
            assertThat(Log.clients().stream().filter(client -> client.state().isConnected()))
                    .as("the one of the class, and the one of this instance")
                    .hasSize(2);
        }

        @AfterEach
        void afterEach(BatonClient client, EmbeddedBaton server) {
            Log.add(server, client);
        }
    }

    @BatonTest
    static class Outer {
        @Test
        void test(EmbeddedBaton server) {
            Log.add(server);
        }

        @Nested
        class Inner {
            @Test
            void test(EmbeddedBaton server) {
                Log.add(server);
            }
        }

        @Nested
        @BatonTest
        class WithItsOwn {
            @Test
            void test(EmbeddedBaton server) {
                Log.add(server);
            }
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @BatonTest(scope = BatonTest.Scope.METHOD)
    @interface FreshServer {}

    @FreshServer
    static class Composed {
        @Test
        void test(EmbeddedBaton server, BatonClient client) {
            Log.add(server, client);
        }
    }

    static class Inheriting extends PerClassBase {}

    @BatonTest
    abstract static class PerClassBase {
        @Test
        void test(EmbeddedBaton server, BatonClient client) {
            Log.add(server, client);
        }
    }

    @BatonTest
    static class Parameterized {
        @ParameterizedTest
        @ValueSource(strings = {"/a", "/b"})
        void test(String path, EmbeddedBaton server, BatonClient client) {
            Log.add(server, client);
            client.create(path, null);
        }
    }

    @BatonTest
    static class Parallel {
        @RepeatedTest(8)
        void test(EmbeddedBaton server, BatonClient one, BatonClient two) {
            Log.add(server, one, two);
            one.create("/n-" + one.sessionId(), null);
            two.sync("/");
            assertThat(two.exists("/n-" + one.sessionId())).isPresent();
        }
    }

    @BatonTest(scope = BatonTest.Scope.METHOD)
    static class ParallelOwn {
        @RepeatedTest(8)
        void test(EmbeddedBaton server, BatonClient one, BatonClient two) {
            Log.add(server, one, two);
            one.create("/always-the-first", null);
            assertThat(server.sessionCount()).isEqualTo(2);
        }
    }

    @BatonTest
    static class Failing {
        @Test
        void test(EmbeddedBaton server, BatonClient client) {
            Log.add(server, client);
            throw new IllegalStateException("on purpose");
        }
    }

    @BatonTest(scope = BatonTest.Scope.METHOD)
    static class TooEarly {
        @BeforeAll
        static void beforeAll(EmbeddedBaton server) {
            Log.add(server);
        }

        @Test
        void test() {}
    }

    @BatonTest
    static class WrongType {
        @Test
        void test(@ConnectString int port) {}
    }

    @BatonTest
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    static class LeftDown {
        @Test
        @Order(1)
        void stops(EmbeddedBaton server) {
            server.kill();
        }

        @Test
        @Order(2)
        void wantsAClient(BatonClient client) {}
    }

    @BatonTest(members = 3)
    static class OfThree {
        @Test
        void agrees(
                EmbeddedEnsemble servers, TestEnsemble same, BatonClient client, TestMember first, TestMember second) {
            assertThat(same.connectString()).isEqualTo(servers.connectString());
            assertThat(first.id()).isEqualTo(1);
            assertThat(second.id()).isEqualTo(2);
            assertThat(servers.members()).hasSize(3).allMatch(TestMember::isRunning);
            client.create("/agreed", null);
            assertThat(servers.leader().isRunning()).isTrue();
        }

        @Test
        void wantsOne(EmbeddedBaton server) {}
    }

    @BatonTest
    static class OfOne {
        @Test
        void wantsSeveral(EmbeddedEnsemble servers) {}

        @Test
        void wantsTwoMembers(TestMember first, TestMember second) {}
    }

    @BatonTest(scope = BatonTest.Scope.RUN)
    static class FirstOfTheRun {
        @Test
        void test(EmbeddedBaton server, BatonClient client) {
            Log.add(server, client);
        }
    }

    @BatonTest(scope = BatonTest.Scope.RUN)
    static class SecondOfTheRun {
        @Test
        void test(EmbeddedBaton server, BatonClient client) {
            Log.add(server, client);
        }
    }

    @BatonTest(members = 3)
    @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
    static class LeavesFaults {
        @Test
        @Order(1)
        void pausesAndFails(TestEnsemble servers, BatonClient observer) {
            observer.create("/before-the-fault", null);
            servers.member(2).pause();
            servers.member(3).delayMessages(Duration.ofMillis(7));
            try (FaultProxy proxy = FaultProxy.to(servers.member(1))) {
                proxy.loseReply(4);
            }
            throw new IllegalStateException("on purpose");
        }

        @Test
        @Order(2)
        void findsHealthyServers(TestEnsemble servers) {
            try (BatonClient client = BatonClient.connect(servers.member(2).connectString())) {
                client.sync("/");
            }
        }
    }

    @BatonTest(server = ServerKind.ZOOKEEPER)
    static class OfApacheZookeeper {
        @Test
        void test() {}
    }

    @BatonTest(members = 10)
    static class TooMany {
        @Test
        void test() {}
    }

    @BatonTest(sessionTimeoutMillis = 5)
    static class TooShort {
        @Test
        void test() {}
    }
}
