package dev.baton.samples.testing;

/** Keeps the price of a product up to date. The service has several instances, and only the leader changes the price. */
public interface PriceService {
    /**
     * Changes the price if this instance is the leader.
     *
     * @return whether it is the leader
     */
    boolean changePrice(int price);
}
