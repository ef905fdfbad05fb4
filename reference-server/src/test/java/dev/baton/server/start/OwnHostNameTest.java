package dev.baton.server.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.CapturedLog;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks how a server waits for its own host name to resolve, using a manual clock. */
@Isolated("It reads the log of all servers.")
class OwnHostNameTest {
    private final AtomicLong nanos = new AtomicLong(-1);

    @Test
    void aServerWaitsForItsNameAndLogsOneLineAMinute() throws Exception {
        long found = TimeUnit.SECONDS.toNanos(150);
        try (CapturedLog log = CapturedLog.of(OwnHostName.class)) {
            OwnHostName.await(() -> nanos.get() < found ? "no address" : null, nanos::get, nanos::addAndGet);

            assertThat(nanos).hasValueGreaterThanOrEqualTo(found);
            assertThat(log.messages())
                    .filteredOn(line -> line.contains("no address"))
                    .hasSize(3);
        }
    }

    @Test
    void anInterruptEndsTheWait() {
        assertThatThrownBy(() -> OwnHostName.await(
                        () -> "no address",
                        nanos::get,
                        time -> Thread.currentThread().interrupt()))
                .isInstanceOf(InterruptedIOException.class)
                .hasMessageContaining("no address");
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aNameThatResolvesToLoopbackIsAProblemOnlyIfOtherMachinesNeedIt() {
        ServerOptions remote = firstOf("localhost", "192.0.2.77");
        assertThat(OwnHostName.loopbackProblem(remote))
                .contains("localhost resolves to the loopback address", "/etc/hosts", "quorumListenOnAllIPs=true");
        assertThat(OwnHostName.loopbackProblem(remote.with(OptionTable.QUORUM_LISTEN_ON_ALL_IPS, true)))
                .isNull();
        assertThat(OwnHostName.loopbackProblem(firstOf("localhost", "127.0.0.1")))
                .isNull();
        assertThat(OwnHostName.loopbackProblem(firstOf("192.0.2.76", "192.0.2.77")))
                .isNull();
    }

    private static ServerOptions firstOf(String first, String second) {
        return ServerOptions.DEFAULT.withEnsembleConfig(
                EnsembleConfig.of(List.of(EnsembleMember.of(1, first, 1, 2), EnsembleMember.of(2, second, 3, 4))), 1);
    }
}
