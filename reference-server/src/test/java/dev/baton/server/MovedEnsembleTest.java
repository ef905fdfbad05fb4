package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.ActiveMembers;
import dev.baton.server.storage.StorageException;
import dev.baton.wire.op.Reconfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the addresses of all members of an ensemble with {@code reconfigEnabled=true}. */
@Isolated("It reads the log of all servers.")
@Timeout(300)
class MovedEnsembleTest {
    private static final UnaryOperator<ServerOptions> RECONFIGURABLE =
            options -> options.with(OptionTable.RECONFIG_ENABLED, true).with(OptionTable.SKIP_ACL, true);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMessageNamesARemedyThatWorks(boolean reconfigured, @TempDir Path dir) throws IOException {
        try (ChangingEnsemble ensemble = new ChangingEnsemble(dir)) {
            startAll(ensemble, RECONFIGURABLE);
            ensemble.create(1, "/before");
            if (reconfigured) {
                try (RawClient client = ensemble.connect(1)) {
                    String entry = ensemble.member(3).toString();
                    RawClient.Reply reply = client.call(new Reconfig.Request(entry, null, null, -1));
                    assertThat(reply.header().err()).isZero();
                }
            }
            ensemble.stop(1, 2, 3);
            for (long id = 1; id <= 3; id++) {
                ensemble.move(id);
            }
            assertThat(complaintsOfFirstMember(ensemble)).contains("forceMembers=true");

            startAll(ensemble, options -> RECONFIGURABLE.apply(options).with(OptionTable.FORCE_MEMBERS, true));
            for (long id = 1; id <= 3; id++) {
                ensemble.stop(id);
                ensemble.start(id, ensemble.list(1, 2, 3), RECONFIGURABLE);
                ensemble.awaitServing(1, 2, 3);
            }
            ensemble.stop(1, 2, 3);
            startAll(ensemble, RECONFIGURABLE);
            ensemble.create(2, "/after");
            assertThat(ensemble.children(3)).containsExactly("after", "before");
        }
    }

    /**
     * Starts the first member and returns its error or warnings about its server entries. The member refuses to start
     * if the entries have clearly been edited, and otherwise only logs a warning.
     */
    private static String complaintsOfFirstMember(ChangingEnsemble ensemble) {
        try (CapturedLog log = CapturedLog.of(ActiveMembers.class)) {
            ensemble.start(1, ensemble.list(1, 2, 3), RECONFIGURABLE);
            ensemble.stop(1);
            return log.messages().toString();
        } catch (StorageException e) {
            return e.getMessage();
        }
    }

    private static void startAll(ChangingEnsemble ensemble, UnaryOperator<ServerOptions> settings) {
        for (long id = 1; id <= 3; id++) {
            ensemble.start(id, ensemble.list(1, 2, 3), settings);
        }
        ensemble.awaitServing(1, 2, 3);
    }
}
