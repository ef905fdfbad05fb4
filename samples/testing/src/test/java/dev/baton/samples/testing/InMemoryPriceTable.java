package dev.baton.samples.testing;

/** An in-memory table that stands in for the database that all instances share. */
final class InMemoryPriceTable implements PriceTable {
    private int price;
    private long newestToken;

    @Override
    public synchronized void update(int newPrice) {
        price = newPrice;
    }

    @Override
    public synchronized void update(int newPrice, long fencingToken) {
        if (fencingToken < newestToken) {
            throw new StaleTokenException(fencingToken, newestToken);
        }
        newestToken = fencingToken;
        price = newPrice;
    }

    synchronized int price() {
        return price;
    }
}
