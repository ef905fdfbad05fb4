package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.ErrorCode;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Reconfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Forces a new membership after the loss of a majority. All members must show it, even those that replay earlier
 * transactions.
 */
@Timeout(300)
class ForcedListTest {
    private static final long[] FORMER = {1, 2, 3, 4, 5};
    private static final long[] FORCED = {1, 2, 6};

    @TempDir
    Path dir;

    private ChangingEnsemble ensemble;

    @BeforeEach
    void begin() {
        ensemble = new ChangingEnsemble(dir);
    }

    @AfterEach
    void end() {
        ensemble.close();
    }

    private static UnaryOperator<ServerOptions> reconfigurable(boolean enabled) {
        return options -> options.with(OptionTable.RECONFIG_ENABLED, enabled).with(OptionTable.SKIP_ACL, true);
    }

    private static UnaryOperator<ServerOptions> forced(UnaryOperator<ServerOptions> settings) {
        return options -> settings.apply(options).with(OptionTable.FORCE_MEMBERS, true);
    }

    private void start(UnaryOperator<ServerOptions> settings, long... ids) {
        EnsembleConfig list = ensemble.list(ids);
        for (long id : ids) {
            ensemble.start(id, list, settings);
        }
        ensemble.awaitServing(ids);
    }

    private void reconfigure(Reconfig.Request change) {
        try (RawClient client = ensemble.connect(1)) {
            assertThat(client.call(change).header().err()).isEqualTo(ErrorCode.OK.code());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the configuration that a member shows to clients. */
    private EnsembleConfig shown(long id) {
        try (RawClient client = ensemble.connect(id)) {
            RawClient.Reply reply = client.call(new GetData.Request("/zookeeper/config", false));
            return EnsembleConfig.parse(
                    new String(GetData.Response.read(reply.body()).data(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until all members show the same list, with the same version, and the addresses of these members. */
    private void awaitAgreement(long... ids) {
        EnsembleConfig expected = ensemble.list(ids);
        for (long id : ids) {
            await("the list that member " + id + " shows")
                    .atMost(ChangingEnsemble.LIMIT)
                    .untilAsserted(() -> {
                        assertThat(shown(id).members()).isEqualTo(expected.members());
                        assertThat(shown(id).version()).isEqualTo(shown(ids[0]).version());
                    });
        }
    }

    /** @param reconfigEnabled whether the membership can be reconfigured again later */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMemberThatIsRebuiltShowsTheForcedList(boolean reconfigEnabled) {
        start(reconfigurable(true), FORMER);
        long removed = ensemble.server(1).status().leader() == 4 ? 5 : 4;
        reconfigure(new Reconfig.Request(null, Long.toString(removed), null, -1));
        reconfigure(new Reconfig.Request(ensemble.member(removed).toString(), null, null, -1));
        ensemble.awaitServing(FORMER);
        ensemble.stop(FORMER);
        ensemble.deleteData(2);

        UnaryOperator<ServerOptions> settings = reconfigurable(reconfigEnabled);
        start(forced(settings), FORCED);
        awaitAgreement(FORCED);
        EnsembleConfig list = ensemble.list(FORCED);
        for (long id : FORCED) {
            ensemble.stop(id);
            ensemble.start(id, list, settings);
            ensemble.awaitServing(FORCED);
        }
        awaitAgreement(FORCED);
        ensemble.stop(2);
        ensemble.deleteData(2);
        ensemble.start(2, list, settings);
        ensemble.awaitServing(FORCED);
        awaitAgreement(FORCED);
    }

    /**
     * The replacement members have the same IDs as the lost ones, so the old and new member lists differ only in their
     * addresses.
     */
    @Test
    void newMachinesCanHaveTheNumbersOfLostOnes() {
        start(reconfigurable(true), 1, 2, 3);
        ensemble.stop(1, 2, 3);
        for (long lost = 2; lost <= 3; lost++) {
            ensemble.deleteData(lost);
            ensemble.move(lost);
        }
        start(forced(reconfigurable(true)), 1, 2, 3);
        awaitAgreement(1, 2, 3);
        ensemble.stop(1, 2, 3);
        start(reconfigurable(true), 1, 2, 3);
        awaitAgreement(1, 2, 3);
    }

    /** The forced list has a version like any other, so later reconfigurations build on it. */
    @Test
    void transactionsCanChangeAForcedList() {
        start(reconfigurable(true), 1, 2, 3);
        ensemble.stop(1, 2, 3);
        start(forced(reconfigurable(true)), FORCED);
        ensemble.stop(FORCED);
        start(reconfigurable(true), FORCED);
        ensemble.start(7, ensemble.list(1, 2, 6, 7), reconfigurable(true));
        ensemble.awaitServing(1, 2, 6, 7);
        reconfigure(new Reconfig.Request(ensemble.member(7).toString(), null, null, -1));
        awaitAgreement(1, 2, 6, 7);
    }
}
