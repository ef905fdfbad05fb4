package dev.baton.samples.testing;

import dev.baton.recipes.leader.LeaderLatch;

/**
 * Checks the latch and then changes the price. This is a bug: if the process pauses between the two lines, another
 * instance can become the leader, and this one then overwrites its price.
 */
public final class UnsafePriceService implements PriceService {
    private final LeaderLatch latch;
    private final PriceTable table;

    /** Creates an instance of the service. */
    public UnsafePriceService(LeaderLatch latch, PriceTable table) {
        this.latch = latch;
        this.table = table;
    }

    @Override
    public boolean changePrice(int price) {
        boolean leads = latch.isLeader();
        if (leads) {
            table.update(price);
        }
        return leads;
    }
}
