package dev.baton.integration.suite;

import static dev.baton.integration.harness.WatchProbe.event;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.ErrorCode;
import dev.baton.data.WatchEventType;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.harness.OperationRefusedException;
import dev.baton.integration.harness.Pairing;
import dev.baton.integration.harness.WatchProbe;
import dev.baton.integration.harness.WireRecorder;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerUnderTest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A suite that runs once for each pairing. Each test has a connected client and a separate znode.
 *
 * <p>Pairings with an ensemble run only in suites that request them, or in all suites with {@code
 * -Dbaton.full=true}.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("pairings")
@ExtendWith(ServerLogs.class)
abstract class PairingSuite {
    @Parameter
    Pairing pairing;

    /**
     * Returns the client and server pairings that the suite runs with. A subclass that needs different ones declares
     * its own static method of this name.
     */
    static Stream<Pairing> pairings() {
        boolean full = Boolean.getBoolean("baton.full");
        return Pairing.all().filter(pairing -> full || !pairing.isEnsemble());
    }

    ClientUnderTest client;
    String root;
    private final List<ClientUnderTest> clients = new ArrayList<>();
    private final List<FaultProxy> proxies = new ArrayList<>();

    @BeforeEach
    final void openClient() {
        client = another();
        root = "/" + getClass().getSimpleName() + "-" + UUID.randomUUID();
        client.create(root, "");
    }

    @AfterEach
    final void closeClients() {
        clients.forEach(ClientUnderTest::close);
        proxies.forEach(FaultProxy::close);
    }

    /** Returns a proxy to the server, which is closed after the test. */
    final FaultProxy proxy() {
        return proxy(new WireRecorder());
    }

    /** Returns a proxy whose traffic a recorder reads. */
    final FaultProxy proxy(WireRecorder recorder) {
        FaultProxy proxy = recorder.before(server().connectString());
        proxies.add(proxy);
        return proxy;
    }

    final ServerUnderTest server() {
        return pairing.server();
    }

    /** Returns an additional connected client of the same kind, which is closed after the test. */
    final ClientUnderTest another() {
        return another(server().connectString());
    }

    final ClientUnderTest another(String connectString) {
        return closedAfterTest(pairing.client().connect(connectString));
    }

    final ClientUnderTest closedAfterTest(ClientUnderTest opened) {
        clients.add(opened);
        return opened;
    }

    /** Sets a quota on a znode's subtree. */
    static void setQuota(ClientUnderTest client, String path, String limits) {
        StringBuilder at = new StringBuilder("/zookeeper/quota");
        for (String name : path.substring(1).split("/")) {
            at.append('/').append(name);
            if (client.exists(at.toString()).isEmpty()) {
                client.create(at.toString(), "");
            }
        }
        client.create(at + "/zookeeper_limits", limits);
        client.create(at + "/zookeeper_stats", "count=0,bytes=0");
    }

    static void assertRefused(ErrorCode code, ThrowingCallable call) {
        assertThat(refusal(call)).isEqualTo(code);
    }

    /** Returns the error code with which a call fails, or OK. */
    static ErrorCode refusal(ThrowingCallable call) {
        try {
            call.call();
            return ErrorCode.OK;
        } catch (OperationRefusedException e) {
            return e.code();
        } catch (Throwable e) {
            throw new AssertionError("the call neither succeeded nor was rejected", e);
        }
    }

    /**
     * Waits until the client's watchers have received all events that the server has sent so far.
     *
     * <p>The method causes one more event on the same connection, which cannot overtake the earlier ones.
     */
    final void drainEvents(ClientUnderTest watching) {
        WatchProbe barrier = new WatchProbe();
        String path = root + "/barrier-" + UUID.randomUUID();
        watching.exists(path, barrier);
        watching.create(path, "");
        assertThat(barrier.awaitCount(1)).containsExactly(event(WatchEventType.NODE_CREATED, path));
        watching.delete(path);
    }
}
