package dev.baton.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills an instance while it runs the sales report. */
@Timeout(900)
class ShopJobIT {
    static final String JOB = "/scopes/orders/jobs/sales-report";

    @Test
    void theOtherInstanceFinishesTheRun(@TempDir Path folder) throws Exception {
        try (Shop shop = Shop.start(folder, Map.of(), "-Dmaven.test.skip");
                BatonClient client = BatonClient.connect(shop.servers().connectString());
                Connection blocker = shop.connect()) {
            JobInspector jobs = JobInspector.on(client);
            shop.update("insert into orders (id, item, quantity) values ('1', 'tea', 2)");
            await("the first report").atMost(Instance.PATIENCE).until(() -> sales(shop), List.of(2)::equals);
            await("its end")
                    .atMost(Instance.PATIENCE)
                    .until(() -> jobs.job(JOB).status().running().isEmpty());

            // Lock the report's row, so that the next run cannot finish before its instance is killed.
            blocker.setAutoCommit(false);
            blocker.createStatement().executeUpdate("update sales set quantity = 0");
            shop.update("insert into orders (id, item, quantity) values ('2', 'tea', 3)");
            JobRun killed = await("a run")
                    .atMost(Instance.PATIENCE)
                    .until(() -> jobs.job(JOB).status().running(), Optional::isPresent)
                    .orElseThrow();
            Stream.of(shop.instance("orders-1"), shop.instance("orders-2"))
                    .filter(instance ->
                            killed.instance().endsWith(":" + instance.process().pid()))
                    .forEach(Instance::close);
            blocker.rollback();

            await("the next report").atMost(Instance.PATIENCE).until(() -> sales(shop), List.of(5)::equals);
            await().atMost(Instance.PATIENCE)
                    .untilAsserted(() -> assertThat(jobs.job(JOB).status().history())
                            .filteredOn(run -> run.due().equals(killed.due()))
                            .extracting(JobRun::attempt, JobRun::outcome)
                            .containsExactly(tuple(2, JobOutcome.DONE), tuple(1, JobOutcome.ABANDONED)));
        }
    }

    private static List<Integer> sales(Shop shop) throws Exception {
        return shop.query(Integer.class, "select quantity from sales");
    }
}
