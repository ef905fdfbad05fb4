package dev.baton.simulation.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the guarantees that a test gets when it runs in a simulated ensemble. */
class TestHostTest {
    private static final ClassLoader PLAYERS =
            Replacements.loader(TestHostTest.class.getClassLoader(), "dev.baton.simulation.examples.");

    private record Played(long hash, Object result) {}

    private static Played play(long seed, boolean calm, String scene) throws Exception {
        Object[] result = new Object[1];
        long hash = TestHost.run(seed, calm, false, () -> {
            try {
                result[0] = PLAYERS.loadClass("dev.baton.simulation.examples.Examples")
                        .getMethod(scene)
                        .invoke(null);
            } catch (InvocationTargetException e) {
                throw (Exception) e.getCause();
            }
            return null;
        });
        return new Played(hash, result[0]);
    }

    @Test
    void theSameSeedPlaysTheSame() throws Exception {
        Set<Object> results = new HashSet<>();
        for (long seed = 1; seed <= 6; seed++) {
            Played first = play(seed, false, "threadsTakeTurns");
            assertThat((List<?>) first.result()).hasSize(12);
            assertThat(play(seed, false, "threadsTakeTurns")).isEqualTo(first);
            results.add(first.result());
        }
        assertThat(results).as("different orders").hasSizeGreaterThan(3);
    }

    @Test
    void timePassesWhenAllThreadsWait() throws Exception {
        assertThat((Duration) play(1, false, "minutesPass").result())
                .isBetween(Duration.ofMinutes(5), Duration.ofMinutes(6));
    }

    @Test
    void aWaitingThreadCanBeInterrupted() throws Exception {
        assertThat(play(1, true, "somebodyIsInterrupted").result()).isEqualTo("interrupted");
    }

    /**
     * In a run without injected faults, no connection breaks. In any other run the session survives, even if its
     * connections break.
     */
    @Test
    void connectionsBreakUnlessItIsCalm() throws Exception {
        for (long seed = 1; seed <= 5; seed++) {
            assertThat((int) play(seed, true, "suspensions").result()).isZero();
            assertThat((int) play(seed, false, "suspensions").result()).isGreaterThan(5);
        }
    }

    @Test
    void whatATestThrowsIsThrown() {
        assertThatThrownBy(() -> play(1, true, "itFails"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("on purpose");
    }
}
