package dev.baton.integration.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.wire.op.OpCode;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks that the table of {@link ClientCases} is complete. {@link OperationsIT} checks on the wire that the cases are
 * correct.
 */
class ClientCasesTest {
    /** Operations that a library sends automatically or never. The named suites test them. */
    private static final Set<OpCode> ELSEWHERE = EnumSet.of(
            OpCode.CREATE, // libraries send create2 instead; tested in wire.AnswersIT
            OpCode.GET_CHILDREN, // libraries send getChildren2, except in multiRead; tested in wire.AnswersIT
            OpCode.CHECK_WATCHES, // tested in wire.AnswersIT
            OpCode.SASL, // tested in wire.ProtocolIT
            OpCode.AUTH, // tested in AccessIT and wire.ProtocolIT
            OpCode.PING, // tested in SessionIT and wire.ProtocolIT
            OpCode.SET_WATCHES, // tested on the wire in ReconnectIT
            OpCode.SET_WATCHES2, // tested on the wire in ReconnectIT
            OpCode.CLOSE_SESSION); // tested in SessionIT and wire.ProtocolIT

    @Test
    void everyOperationOfALibraryHasASuccess() {
        Set<OpCode> succeeding = EnumSet.noneOf(OpCode.class);
        for (ClientCase it : ClientCases.all()) {
            if (it.result() == ErrorCode.OK) {
                succeeding.add(it.op());
            }
        }
        for (OpCode op : OpCode.values()) {
            boolean expected = op.spec().topLevel() && !ELSEWHERE.contains(op) && op != OpCode.RECONFIG;
            assertThat(succeeding.contains(op)).as(op.toString()).isEqualTo(expected);
        }
    }

    @Test
    void everyCodeThatALibraryCanProvokeIsProvoked() {
        Set<ErrorCode> provoked = EnumSet.noneOf(ErrorCode.class);
        ClientCases.all().forEach(it -> provoked.add(it.result()));
        assertThat(provoked)
                .contains(
                        ErrorCode.OK,
                        ErrorCode.NO_NODE,
                        ErrorCode.NO_AUTH,
                        ErrorCode.BAD_VERSION,
                        ErrorCode.NO_CHILDREN_FOR_EPHEMERALS,
                        ErrorCode.NODE_EXISTS,
                        ErrorCode.NOT_EMPTY,
                        ErrorCode.INVALID_ACL,
                        ErrorCode.BAD_ARGUMENTS,
                        ErrorCode.NO_WATCHER,
                        ErrorCode.QUOTA_EXCEEDED,
                        ErrorCode.RECONFIG_DISABLED,
                        ErrorCode.RUNTIME_INCONSISTENCY);
    }

    @Test
    void everyCreateModeIsUsed() {
        Set<String> names = new java.util.HashSet<>();
        ClientCases.all().stream().filter(it -> it.result() == ErrorCode.OK).forEach(it -> names.add(it.name()));
        for (CreateMode mode : CreateMode.values()) {
            assertThat(names).contains(mode.name());
        }
    }
}
