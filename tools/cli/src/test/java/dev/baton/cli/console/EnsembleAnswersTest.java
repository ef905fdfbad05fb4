package dev.baton.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.config.Settings;
import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.ServerOptions;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnsembleAnswersTest {
    @Test
    void aMemberWithoutAQuorumIsStillReachable(@TempDir Path dir) throws InterruptedException {
        try (PortReservation quorum = PortReservation.open();
                PortReservation election = PortReservation.open()) {
            EnsembleConfig members = EnsembleConfig.of(List.of(
                    EnsembleMember.of(1, "127.0.0.1", quorum.port(), election.port()),
                    EnsembleMember.of(2, "127.0.0.1", 1, 2).withClientAddress("127.0.0.1", 3)));
            try (BatonServer server = BatonServer.start(ServerOptions.DEFAULT
                            .withDataDir(dir)
                            .withClientPort(0)
                            .withEnsembleConfig(members, 1)
                            .with(AdminOptions.ENABLED, true)
                            .with(AdminOptions.HOST, "127.0.0.1")
                            .with(AdminOptions.PORT, 0));
                    BatonCommand baton = new BatonCommand(
                            new Settings(
                                    Map.of(
                                            "BATON_CONNECT",
                                            server.connectString(),
                                            "BATON_ADMIN",
                                            "http://127.0.0.1:" + server.adminPort(),
                                            "BATON_TIMEOUT",
                                            "60"),
                                    dir),
                            new PrintWriter(Writer.nullWriter()),
                            new PrintWriter(Writer.nullWriter()));
                    EnsembleAnswers answers = new EnsembleAnswers(baton, "test")) {
                assertThat(((List<?>) answers.read("members", Map.of(), null).get("members"))
                                .stream()
                                        .map(row -> (Map<?, ?>) row)
                                        .map(row ->
                                                row.get("id") + " " + row.get("reachable") + " " + row.get("state")))
                        .containsExactly("1 true answering", "2 false missing");
            }
        }
    }
}
