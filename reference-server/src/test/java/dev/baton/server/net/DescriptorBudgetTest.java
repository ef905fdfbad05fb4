package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Checks that connections leave file descriptors for the server. Otherwise idle connections could take the descriptor
 * of the next log file.
 */
class DescriptorBudgetTest {
    private static final int RESERVED = DescriptorBudget.RESERVED_FROM_CLIENTS;

    private long free = 1_000;
    private long nanos;
    private int counted;
    private final DescriptorBudget budget = new DescriptorBudget(
            () -> {
                counted++;
                return free;
            },
            () -> nanos);

    @Test
    void connectionsLeaveTheReserveAndAreCountedRarely() {
        while (accept()) {
            nanos += 1_000;
        }
        assertThat(free).isEqualTo(RESERVED);
        assertThat(counted).isLessThan(20);
    }

    @Test
    void connectionsAreAcceptedAgainWhenOthersHaveEnded() {
        while (accept()) {
            nanos += 1_000;
        }
        free += 10;
        assertThat(accept()).as("no new count so soon").isFalse();
        nanos += 200_000_000;
        assertThat(accept()).isTrue();
    }

    @Test
    void membersMayUsePartOfWhatClientsLeave() {
        assertThat(accept(DescriptorBudget.RESERVED_FROM_MEMBERS)).isTrue();
        while (accept()) {
            nanos += 1_000;
        }
        while (accept(DescriptorBudget.RESERVED_FROM_MEMBERS)) {
            nanos += 10_000_000;
        }
        assertThat(free).isEqualTo(DescriptorBudget.RESERVED_FROM_MEMBERS);
    }

    private boolean accept() {
        return accept(RESERVED);
    }

    /**
     * Accepts a connection. It takes a file descriptor before the budget is checked, and releases it if it is rejected.
     */
    private boolean accept(int reserved) {
        free--;
        boolean stays = budget.admits(reserved);
        free += stays ? 0 : 1;
        return stays;
    }
}
