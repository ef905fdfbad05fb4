package dev.baton.server.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.quorum.HierarchicalQuorum;
import dev.baton.server.quorum.MajorityQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnsembleConfigTest {
    private static final String THREE = """
            server.1=zoo1:2888:3888:participant;0.0.0.0:2181
            server.2=zoo2:2888:3888:participant;10.0.0.2:2181
            server.3=[fe80::1]:2888:3888:observer
            version=10000002f""";

    @Test
    void theOrderOfAddressesDoesNotMatter() {
        EnsembleMember member = EnsembleMember.parse(1, "b:3:4:observer | [fe80::1]:5:6|a:1:2;2181");
        assertThat(member.text()).isEqualTo("a:1:2|b:3:4|[fe80::1]:5:6:observer;0.0.0.0:2181");
        assertThat(EnsembleMember.parse(1, member.text())).isEqualTo(member);
    }

    @Test
    void theTextIsReadAndWrittenAlike() {
        EnsembleConfig config = EnsembleConfig.parse(THREE);
        assertThat(config.text()).isEqualTo(THREE);
        assertThat(config.version()).isEqualTo(0x10000002fL);
        assertThat(config.voters()).containsExactly(1L, 2L);
        assertThat(config.observers()).containsExactly(3L);
        assertThat(config.members().get(3L).host()).isEqualTo("fe80::1");
        assertThat(QuorumVerifier.of(config)).isEqualTo(new MajorityQuorum(new TreeSet<>(List.of(1L, 2L))));
        assertThat(config.isVoter(3)).isFalse();
        assertThat(config.isObserver(3)).isTrue();
        assertThat(config.isVoter(4) || config.isObserver(4)).isFalse();
    }

    /** Members compare the configuration in their file with one parsed from its text form, so the two must be equal. */
    @Test
    void configurationsWithTheSameTextAreEqual() {
        EnsembleConfig config = EnsembleConfig.parse("server.1=a:1:2;3\nserver.2=b:1:2\ngroup.1=1:2\nweight.2=3");
        assertThat(config.text()).contains("0.0.0.0:3", "weight.1=1");
        assertThat(EnsembleConfig.parse(config.text())).isEqualTo(config);
        assertThat(config.hasSameEntries(config.withVersion(7))).isTrue();
        assertThat(config.hasSameEntries(EnsembleConfig.parse(config.text().replace("weight.2=3", "weight.2=4"))))
                .isFalse();
        assertThat(config.hasSameEntries(EnsembleConfig.parse(config.text().replace(":3\n", ":4\n"))))
                .isFalse();
    }

    @Test
    void aFormThatIsShorterMeansTheSame() {
        EnsembleConfig config =
                EnsembleConfig.parse("# comment\r\n\r\n server.1 = a:1:2;3 \r\nserver.2=b:1:2;[::1]:4\r\n");
        assertThat(config.text())
                .isEqualTo("server.1=a:1:2:participant;0.0.0.0:3\nserver.2=b:1:2:participant;[::1]:4\nversion=0");
    }

    @Test
    void groupsDecideByWeight() {
        EnsembleConfig config = EnsembleConfig.parse("""
                server.1=a:1:2
                server.2=b:1:2
                server.3=c:1:2
                server.4=d:1:2
                server.5=e:1:2:observer
                group.1=1:2:5
                group.2=3:4
                weight.3=3
                weight.4=0""");
        assertThat(config.text())
                .contains("group.1=1:2:5\ngroup.2=3:4\nweight.1=1\nweight.2=1\nweight.3=3\nweight.4=0\n");
        assertThat(QuorumVerifier.of(config)).isInstanceOf(HierarchicalQuorum.class);
        assertThat(QuorumVerifier.of(config).isQuorum(Set.of(1L, 2L, 3L)::contains))
                .isTrue();
        assertThat(QuorumVerifier.of(config).isQuorum(Set.of(1L, 2L, 4L)::contains))
                .as("one of two groups is no majority, and member 4 has no weight")
                .isFalse();
        assertThat(QuorumVerifier.of(config).weight(4)).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server.1=a:1",
                "server.1=a:1:2:leader",
                "server.x=a:1:2",
                "server.255=a:1:2",
                "server.1023=a:1:2",
                "server.1=a:1:2\nserver.257=b:1:2",
                "server.1=a:1:2:observer",
                "server.1=a:1:2\nserver.2=a:1:3",
                "server.1=a:1:2\nserver.1=b:1:2",
                "server.1=a:1:2|a:1:3",
                "server.1=a:1:2|b:1:2\nserver.2=b:1:3",
                "server.1=a:1:2|b:1:2|c:1:2|d:1:2|e:1:2|f:1:2|g:1:2|h:1:2|i:1:2",
                "server.1=a:1:2\ngroup.1=2",
                "server.1=a:1:2\nweight.1=2",
                "server.1=a:1:2\ngroup.1=1\nweight.1=0",
                "server.1=a:1:2\ngroup.1=1\nweight.1=1000000000",
                "server.1=a:1:2\ngroup.1=1\ngroup.2=1",
                "server.1=a:1:2\nserver.2=b:1:2\ngroup.1=1",
                "server.1=a:1:2\nversion=xyz",
                "server.1=a:1:2\ndataDir=/tmp"
            })
    void whatIsNoConfigurationIsRefusedWithWhatIsAllowed(String text) {
        assertThatThrownBy(() -> EnsembleConfig.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .message()
                .isNotBlank();
    }
}
