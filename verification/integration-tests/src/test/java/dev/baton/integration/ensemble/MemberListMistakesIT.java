package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts processes with member lists that could split an ensemble. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class MemberListMistakesIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static EnsembleUnderTest start(Part second) {
        return EnsembleUnderTest.of(
                        List.of(BATON, second, BATON),
                        settings ->
                                settings.withConfig("reconfigEnabled", "true").inOwnProcess())
                .start();
    }

    @Test
    void aMemberWithoutItsServerEntriesEndsAndNamesTheOthers() {
        try (EnsembleUnderTest ensemble = start(BATON)) {
            String other = ensemble.joining(2);
            ensemble.member(1).stop();
            ensemble.configure(1, settings -> withoutEntries(settings, 2, 3));
            ensemble.member(1).spawn();
            ensemble.member(1).awaitEnd(LIMIT);
            assertThat(ensemble.member(1).log())
                    .contains("belongs to an ensemble with the members", other, "ensembleName");
        }
    }

    /** The second half follows the guide for changing the lists in the files. */
    @ParameterizedTest
    @EnumSource(
            value = Part.class,
            names = {"APACHE", "BATON"})
    void anUnlistedServerJoinsOnlyWithTheOptionThatItNames(Part members) {
        try (EnsembleUnderTest ensemble = EnsembleUnderTest.of(members, members).start()) {
            ensemble.add(BATON);
            ensemble.member(3).spawn();
            await("the refusal")
                    .atMost(LIMIT)
                    .until(() -> ensemble.member(3).log().contains("set joinUnlisted=true"));
            assertThat(ensemble.mode(3)).isEmpty();

            ensemble.member(3).stop();
            ensemble.configure(3, settings -> settings.withConfig("joinUnlisted", "true"));
            ensemble.restart(3);
            if (members == BATON) {
                for (int id : List.of(1, 2)) {
                    ensemble.member(id).stop();
                    ensemble.list(id, List.of(1, 2, 3));
                    ensemble.restart(id);
                }
                // The other two are a quorum only if the new member votes.
                ensemble.kill(1);
                ensemble.awaitServing();
            }
        }
    }

    /**
     * Member 3 is lost, and member 2 gets a new disk. Members then replay the transactions that contain the previous
     * member list. The test starts nine processes, so it runs only with {@code -Dbaton.full=true}.
     */
    @ParameterizedTest
    @EnumSource(
            value = Part.class,
            names = {"APACHE", "BATON"})
    @EnabledIfSystemProperty(named = "baton.full", matches = "true")
    void allMembersShowAForcedList(Part second) {
        try (EnsembleUnderTest ensemble = start(second)) {
            Terminal any = terminal(ensemble.connectString());
            int moved = ensemble.leader().orElseThrow() == 3 ? 2 : 3;
            assertThat(any.run("reconfig", "-remove", Integer.toString(moved))).contains("Committed");
            assertThat(any.run("reconfig", "-add", ensemble.joining(moved))).contains("Committed");
            for (int id = 1; id <= 3; id++) {
                ensemble.kill(id);
            }
            ensemble.wipe(2);
            restartBoth(ensemble, settings -> withoutEntries(settings, 3).withConfig("forceMembers", "true"));
            restartBoth(ensemble, settings -> settings.withoutConfig("forceMembers"));
            ensemble.kill(2);
            ensemble.wipe(2);
            ensemble.restart(2);
            for (int id = 1; id <= 2; id++) {
                Terminal terminal = terminal(ensemble.member(id).connectString());
                assertThat(terminal.run("status"))
                        .contains("tolerates no failure")
                        .doesNotContain("missing");
                assertThat(terminal.run("doctor")).contains("is serving as").doesNotContain("is not a member");
                assertThat(terminal.run("config"))
                        .contains("server.1=", "server.2=")
                        .doesNotContain("server.3=");
            }
        }
    }

    private static void restartBoth(EnsembleUnderTest ensemble, UnaryOperator<ServerSettings> changes) {
        for (int id = 1; id <= 2; id++) {
            ensemble.kill(id);
            ensemble.configure(id, changes);
        }
        ensemble.member(1).spawn();
        ensemble.restart(2);
    }

    private static Terminal terminal(String connect) {
        return new Terminal(Map.of("CONNECT", connect, "AUTH", "digest:" + ServerSettings.SUPER, "TIMEOUT", "20"));
    }

    private static ServerSettings withoutEntries(ServerSettings settings, int... ids) {
        ServerSettings changed = settings;
        for (int id : ids) {
            changed = changed.withoutConfig("server." + id);
        }
        return changed;
    }
}
