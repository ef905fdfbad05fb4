package dev.baton.recipes.internal.statemachine;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyBoolean;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.ArgumentCaptor;

/** Tests the versions that the machine predicts after a znode's version has wrapped around. */
class EphemeralNodeMachineTest {
    private static final long SESSION = 7;
    private static final byte[] DATA = {1};

    private final NodeCommands commands = mock();
    private final EphemeralNodeMachine machine =
            new EphemeralNodeMachine(commands, "/a", DATA, /* takesOver= */ true, /* shortLived= */ false);

    private void find(int version, long owner) {
        ArgumentCaptor<Integer> ticket = ArgumentCaptor.captor();
        machine.sessionUp(SESSION);
        verify(commands).create(ticket.capture(), any(), any());
        machine.failed(ticket.getValue(), NodeFailure.CONFLICT);
        verify(commands).read(ticket.capture(), any(), anyBoolean());
        machine.seen(ticket.getValue(), new NodeSnapshot(true, DATA, List.of(), version, 1, 2, 0, owner));
    }

    @ParameterizedTest
    @CsvSource({"4, 5", "-2, 0", "2147483647, -2147483648"})
    void theDeleteAfterAFinalWriteIsNeverUnconditional(int version, int afterWrite) {
        find(version, SESSION);
        machine.stop(new byte[] {2});

        verify(commands).delete(anyInt(), any(), eq(afterWrite));
    }

    @ParameterizedTest
    @CsvSource({"4, 6", "100, 0", "2147483647, 0", "-100, 0", "-3, 0", "-2, 1"})
    void aReplacementStartsAtAVersionThatThePreviousOwnerDoesNotUse(int version, int first) {
        find(version, SESSION + 1);

        verify(commands).replace(anyInt(), any(), any(), eq(version), eq(first));
    }
}
