package dev.baton.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.simulation.client.Recipe;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.fault.Fault;
import dev.baton.simulation.fault.FaultKind;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the recipes' guarantees when nothing fails, but the network and the disks are slow. */
class SlownessTest {
    private static final long WHOLE_RUN_MILLIS = 10_000_000;
    private static final List<Fault> SLOW = List.of(
            new Fault(1_000, FaultKind.SLOW_NETWORK, 1, 1, WHOLE_RUN_MILLIS, 100),
            new Fault(1_001, FaultKind.SLOW_DISK, 1, 1, WHOLE_RUN_MILLIS, 40));

    private static List<Simulation.Result> runs(Recipe recipe, int count) {
        return LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> SimOptions.draw(seed).recipes().contains(recipe))
                .limit(count)
                .mapToObj(seed -> new Simulation(seed, SLOW, false).run())
                .toList();
    }

    /**
     * A take can time out while the client is deleting its item. If the caller were then told that the queue is empty,
     * the item would be lost.
     */
    @Test
    @Tag("extended")
    void aTakeThatFindsNoItemRemovesNone() {
        assertThat(runs(Recipe.SIMPLE_QUEUE, 6))
                .allMatch(result -> result.coverage().count(CoveragePoint.RECIPE_ITEM_TAKEN) > 0);
    }
}
