package dev.baton.server.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.DiskReserve;
import dev.baton.server.file.FileStorageOptions;
import dev.baton.server.net.Endpoint;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.statemachine.ServerLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks whether a server starts with the given configuration or with the stored one. */
class OptionMapperTest {
    @TempDir
    Path dir;

    private static EnsembleConfig members(String own) {
        return EnsembleConfig.of(List.of(
                EnsembleMember.parse(1, own), EnsembleMember.parse(2, "b:1:2"), EnsembleMember.parse(3, "c:1:2")));
    }

    private ServerOptions told(String own) {
        return ServerOptions.DEFAULT
                .withDataDir(dir)
                .with(OptionTable.RECONFIG_ENABLED, true)
                .withEnsembleConfig(members(own), 1);
    }

    private void keep(String own) throws IOException {
        EnsembleConfig moved = members(own).withVersion(0x100000001L);
        OptionMapper.configFiles(told(own)).activate(moved, moved.member(1));
    }

    private Endpoint servedAfterAStart(ServerOptions told) throws IOException {
        return OptionMapper.clientEndpoint(ActiveMembers.withKeptMembers(told));
    }

    /** The storage refuses to start without its newest log unless another voter can supply the transactions. */
    @Test
    void anEmptyPurgeIntervalDiffersFromZero() {
        ServerOptions never = ServerOptions.DEFAULT.with("autopurge.purgeInterval", "0");

        assertThat(never.purgeInterval()).contains(Duration.ZERO);
        assertThat(never.with("autopurge.purgeInterval", "").purgeInterval()).isEmpty();
        assertThat(ServerOptions.DEFAULT.purgeInterval()).isEmpty();
        assertThat(ServerOptions.DEFAULT.format()).contains("\nautopurge.purgeInterval=\n");
    }

    @Test
    void theReserveShrinksWithTheLogBetweenSnapshots() {
        ServerOptions options = ServerOptions.DEFAULT.with("autopurge.snapRetainCount", "5");

        assertThat(OptionMapper.reserve(options)).isEqualTo(new DiskReserve(5, 256L << 20));
        assertThat(OptionMapper.reserve(options.with("snapCount", "100000")).logBytes())
                .isEqualTo(256L << 20);
        assertThat(OptionMapper.reserve(options.with("snapCount", "20")).logBytes())
                .isBetween(19L << 20, 20L << 20);
        assertThat(OptionMapper.reserve(options.with("snapSizeLimitInKb", "1024"))
                        .logBytes())
                .isEqualTo(1L << 20);
    }

    @Test
    void aSoleVoterRecoversLikeAStandaloneServer() {
        EnsembleConfig sole =
                EnsembleConfig.of(List.of(EnsembleMember.parse(1, "a:1:2"), EnsembleMember.parse(2, "b:1:2:observer")));

        assertThat(OptionMapper.storage(told("a:1:2").withEnsembleConfig(sole, 1))
                        .memberId())
                .isEqualTo(FileStorageOptions.STANDALONE);
        assertThat(OptionMapper.storage(told("a:1:2").withEnsembleConfig(sole, 2))
                        .memberId())
                .isEqualTo(2);
    }

    @Test
    void keepsAnAddressChangeWithoutAMainFile() throws IOException {
        ServerOptions told = told("a:1:2;a1:3");
        assertThat(servedAfterAStart(told)).isEqualTo(new Endpoint("a1", 3));
        keep("a:1:2;a2:4");
        assertThat(servedAfterAStart(told)).isEqualTo(new Endpoint("a2", 4));
        keep("a:1:2;0.0.0.0:5");
        assertThat(servedAfterAStart(told)).isEqualTo(new Endpoint("", 5));
    }

    @Test
    void takesMissingPartsOfAnAddressFromTheOptions() throws IOException {
        ServerOptions told = told("a:1:2").withClientPort(3).with(OptionTable.CLIENT_PORT_ADDRESS, "a1");
        keep("a:1:2;4");
        assertThat(servedAfterAStart(told)).isEqualTo(new Endpoint("a1", 4));
        keep("a:5:6");
        assertThat(servedAfterAStart(told)).isEqualTo(new Endpoint("a1", 3));
        keep("a:1:2;a2:4");
        assertThat(servedAfterAStart(told)).isEqualTo(new Endpoint("a2", 4));
    }

    @Test
    void aMemberAcceptsTheOversizedTransactionThatAnEarlierVersionCouldLogWithTheSameHeap() {
        assertThat(OptionMapper.packetBytesMax(ServerLimits.DEFAULTS, 0xFFFFF)).isGreaterThan(200_000_000);
    }
}
