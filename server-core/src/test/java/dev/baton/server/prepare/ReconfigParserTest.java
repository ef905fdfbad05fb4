package dev.baton.server.prepare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.ensemble.EnsembleConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReconfigParserTest {
    private static final EnsembleConfig PRESENT = EnsembleConfig.parse("""
            server.1=a:1:2:participant;0.0.0.0:3
            server.2=b:1:2:participant;0.0.0.0:3
            server.3=c:1:2:participant;0.0.0.0:3
            version=5""");

    @Test
    void membersJoinLeaveAndChange() {
        EnsembleConfig next =
                ReconfigParser.incremental(PRESENT, "server.4=d:1:2:observer;3, server.2=b:1:2:observer;5", "1, 9", 7);
        assertThat(next.text()).isEqualTo("""
                server.2=b:1:2:observer;0.0.0.0:5
                server.3=c:1:2:participant;0.0.0.0:3
                server.4=d:1:2:observer;0.0.0.0:3
                version=7""");
    }

    @Test
    void theWholeListMayBeSeparatedByCommasOrLines() {
        EnsembleConfig byCommas = ReconfigParser.absolute(PRESENT, "server.1=a:1:2;3,server.2=b:1:2;3", 8);
        EnsembleConfig byLines = ReconfigParser.absolute(PRESENT, "server.1=a:1:2;3\nserver.2=b:1:2;3", 8);
        assertThat(byCommas).isEqualTo(byLines);
        assertThat(byCommas.version()).isEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"server.4=d:1:2", "4=d:1:2;3", "server.4", "server.4=a:1:9;3", "server.4=d:1:2:observers;3"})
    void aNewMemberNeedsAllPortsAndSharesNone(String joiner) {
        assertThatThrownBy(() -> ReconfigParser.incremental(PRESENT, joiner, null, 7))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void numbersAreLargeIfTheirLastBytesDiffer() {
        String large = "server.1001=d:1:2:participant;0.0.0.0:3\nserver.192168001002=e:1:2:participant;0.0.0.0:3";
        assertThat(ReconfigParser.absolute(PRESENT, large, 7).text()).isEqualTo(large + "\nversion=7");
        assertThat(ReconfigParser.incremental(PRESENT, large.replace('\n', ','), "1,2,3", 7)
                        .text())
                .isEqualTo(large + "\nversion=7");
    }

    @Test
    void aNewMemberDoesNotShareItsLastByteWithOneThatLeaves() {
        assertThatThrownBy(() -> ReconfigParser.incremental(PRESENT, "server.257=d:1:2;3", "1", 7))
                .hasMessageContaining("server.1 and server.257: the IDs have the same lowest byte");
        assertThatThrownBy(() -> ReconfigParser.absolute(PRESENT, "server.257=d:1:2;3,server.2=b:1:2;3", 7))
                .hasMessageContaining("server.1 and server.257: the IDs have the same lowest byte");
    }

    @Test
    void whoLeavesIsANumber() {
        assertThatThrownBy(() -> ReconfigParser.incremental(PRESENT, null, "server.1", 7))
                .isInstanceOf(NumberFormatException.class);
    }

    @Test
    void withGroupsTheWholeListIsNeeded() {
        EnsembleConfig grouped = EnsembleConfig.parse("server.1=a:1:2;3\nserver.2=b:1:2;3\ngroup.1=1:2");
        assertThatThrownBy(() -> ReconfigParser.incremental(grouped, null, "1", 7))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aHostCannotAddLinesToTheText() {
        assertThatThrownBy(() -> ReconfigParser.incremental(PRESENT, "server.4=[d:1:2\n#]:1:2;3", null, 7))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
