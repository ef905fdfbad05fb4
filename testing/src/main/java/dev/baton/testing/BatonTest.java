package dev.baton.testing;

import dev.baton.testing.history.HistoryExtension;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts servers for a JUnit Jupiter test class and injects them, along with connected clients. Requires JUnit 5.11 or
 * later.
 *
 * <pre>{@code
 * @BatonTest
 * class LedgerTest {
 *     @Test
 *     void twoWorkersTakeTurns(BatonClient first, BatonClient second, TestEnsemble servers) { ... }
 * }
 * }</pre>
 *
 * <p>Constructors, lifecycle methods and tests can declare parameters of these types:
 *
 * <ul>
 *   <li>{@link TestEnsemble}: all servers, for injecting faults or expiring a session.
 *   <li>{@link TestMember}: one server. The second parameter of this type receives the second member, and so on.
 *   <li>{@link dev.baton.client.BatonClient}: a connected client. Each parameter gets its own client and session.
 *   <li>{@code @}{@link ConnectString} {@code String}: the servers' connect string, for use with any ZooKeeper client.
 *   <li>{@link dev.baton.testing.history.History}: a recorder that checks your application's results after the test.
 *   <li>{@link EmbeddedBaton} or {@link EmbeddedEnsemble}: the embedded server or ensemble, with its additional
 *       methods. A test with such a parameter cannot run in containers.
 * </ul>
 *
 * <p>The properties {@code baton.test.backend} and {@code baton.test.server} override the annotation, so that the same
 * tests can run embedded on a laptop and in containers in CI. Set them as system properties or in
 * {@code junit-platform.properties}. Without a Docker engine, container tests are skipped; set
 * {@code baton.test.containers.required=true} to make them fail instead.
 *
 * <p>Clients injected into a test, a {@code @BeforeEach} method or the constructor are closed after the test. Clients
 * injected into {@code @BeforeAll} are closed after the class, as are those of the constructor with the per-class test
 * instance lifecycle or with JUnit 5.11. The servers stop after the clients are closed.
 *
 * <p>After each test, the extension heals the faults that the test injected through {@link TestEnsemble} or
 * {@link TestMember}, but does not restart stopped members. If the test failed, the extension writes the faults, each
 * member's log and each client's events to a directory, and adds its path to the failure.
 *
 * <p>A nested class uses the servers of its outer class unless it is annotated too. With {@link Scope#CLASS}, all tests
 * of the class share one data tree, even if they run in parallel. Give each test its own path, or use
 * {@link Scope#METHOD}.
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith({BatonExtension.class, HistoryExtension.class})
public @interface BatonTest {
    /** Returns which tests share the servers. */
    Scope scope() default Scope.CLASS;

    /** Returns the number of servers, from 1 to 9. Two or more servers form an ensemble. */
    int members() default 1;

    /** Returns where the servers run. The property {@code baton.test.backend} overrides this value. */
    Backend backend() default Backend.EMBEDDED;

    /** Returns the kind of servers to run. The property {@code baton.test.server} overrides this value. */
    ServerKind server() default ServerKind.BATON;

    /** Returns the session timeout of injected clients, in milliseconds, from 100 to 3,600,000. */
    int sessionTimeoutMillis() default 10_000;

    /** The lifetime of the servers. */
    enum Scope {
        /** Each test gets new servers with an empty data tree. */
        METHOD,
        /** All tests of the class and its nested classes share the same servers. */
        CLASS,
        /**
         * All classes in the test run that use this scope and ask for the same number and kind of servers share those
         * servers and their data tree. If the build forks several JVMs, each has its own servers.
         */
        RUN
    }
}
