package dev.baton.integration.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.integration.harness.Pairing;
import dev.baton.integration.harness.WireRecorder;
import dev.baton.integration.harness.WireRecorder.Exchange;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs each case of {@link ClientCases}, and proves on the wire that the client sent the operation and got this reply.
 */
@Execution(ExecutionMode.CONCURRENT)
class OperationsIT extends PairingSuite {
    static Stream<Pairing> pairings() {
        return Pairing.all();
    }

    private final WireRecorder recorder = new WireRecorder();

    @TestFactory
    @Execution(ExecutionMode.SAME_THREAD)
    Stream<DynamicTest> endsAsDeclared() {
        ClientUnderTest watched = another(proxy(recorder).connectString());
        return ClientCases.all().stream().map(it -> dynamicTest(it.toString(), () -> run(it, watched)));
    }

    private void run(ClientCase it, ClientUnderTest watched) {
        String place = client.create(root + "/case-", new byte[0], dev.baton.data.CreateMode.PERSISTENT_SEQUENTIAL)
                .path();
        it.prepare().run(watched, client, place);
        pairing.awaitLeader();
        recorder.clear();
        refusal(() -> it.act().run(watched, client, place));
        assertThat(recorder.exchanges()).contains(new Exchange(it.op(), it.result()));
    }
}
