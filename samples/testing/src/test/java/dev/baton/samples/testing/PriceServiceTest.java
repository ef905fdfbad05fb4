package dev.baton.samples.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ClientPause;
import dev.baton.testing.TestEnsemble;
import dev.baton.testing.TestMember;
import dev.baton.testing.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Pauses a leader between its check and its write, while another instance becomes the leader. */
@BatonTest(members = 3)
@Timeout(300)
class PriceServiceTest {
    private static final int OLD_PRICE = 10;
    private static final int NEW_PRICE = 12;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final InMemoryPriceTable table = new InMemoryPriceTable();

    @Test
    void theHistoryShowsTheErrorOfTheUnsafeService(
            TestEnsemble servers, BatonClient first, BatonClient second, History history) throws IOException {
        CompletableFuture<Boolean> late = pauseDuringAChange(UnsafePriceService::new, servers, first, second, history);

        assertThat(late).isCompletedWithValue(true);
        assertThat(table.price()).as("the next leader's price is lost").isEqualTo(OLD_PRICE);
        Throwable error = catchThrowable(history::check);
        assertThat(error).isInstanceOf(AssertionError.class);
        assertThat(withoutNumbers(Files.readString(Path.of("README.md")))).contains(withoutNumbers(error.getMessage()));
    }

    @Test
    void theSafeServiceKeepsThePriceOfTheNextLeader(
            TestEnsemble servers, BatonClient first, BatonClient second, History history) {
        CompletableFuture<Boolean> late = pauseDuringAChange(SafePriceService::new, servers, first, second, history);

        assertThatThrownBy(late::join).hasCauseInstanceOf(PriceTable.StaleTokenException.class);
        assertThat(table.price()).isEqualTo(NEW_PRICE);
    }

    @Test
    void theSafeServiceStaysCorrectWhenServersAndSessionsFail(
            TestEnsemble servers, BatonClient firstClient, BatonClient secondClient, History history) {
        List<Runnable> faults = List.of(
                () -> servers.leader().kill(),
                () -> servers.expireSession(firstClient),
                () -> servers.members().forEach(TestMember::restart),
                () -> servers.expireSession(secondClient));
        try (Instance first = new Instance("first", firstClient, SafePriceService::new, table, history);
                Instance second = new Instance("second", secondClient, SafePriceService::new, table, history)) {
            for (int i = 0; i < faults.size(); i++) {
                faults.get(i).run();
                int price = NEW_PRICE + i;
                await().atMost(LIMIT)
                        .ignoreExceptions()
                        .until(() -> first.changePrice(price).join()
                                || second.changePrice(price).join());
                assertThat(table.price()).isEqualTo(price);
            }
        }
    }

    /** Returns the result of the change that the first leader started before its pause and finished too late. */
    private CompletableFuture<Boolean> pauseDuringAChange(
            BiFunction<LeaderLatch, PriceTable, PriceService> version,
            TestEnsemble servers,
            BatonClient firstClient,
            BatonClient secondClient,
            History history) {
        try (Instance first = new Instance("first", firstClient, version, table, history)) {
            first.awaitElection();
            first.delayChanges();
            CompletableFuture<Boolean> late = first.changePrice(OLD_PRICE);
            first.awaitChange();

            try (ClientPause pause = ClientPause.of(firstClient);
                    Instance second = new Instance("second", secondClient, version, table, history)) {
                servers.expireSession(firstClient);
                second.awaitElection();
                assertThat(second.changePrice(NEW_PRICE).join()).isTrue();
            }
            first.deliverChanges();
            catchThrowable(late::join);
            return late;
        }
    }

    private static String withoutNumbers(String text) {
        return text.replaceAll("token [0-9]+", "token TOKEN").replaceAll(" +[0-9.]+ s ", " TIME ");
    }
}
