package dev.baton.samples.testing;

/** The table with the price, in the database that all instances share. */
public interface PriceTable {
    /** Runs {@code update prices set price = ?}. */
    void update(int price);

    /**
     * Runs {@code update prices set price = ?, token = ? where token <= ?}. One statement is enough only because the
     * caller has read nothing. Otherwise it would have to store its token before the read.
     *
     * @throws StaleTokenException if the statement changes no row, because a later leader has written
     */
    void update(int price, long fencingToken);

    /** Thrown when the table has seen a larger fencing token. */
    final class StaleTokenException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** Creates an exception that names both tokens. */
        public StaleTokenException(long token, long newest) {
            super(String.format("token %d is older than %d: another instance is now the leader", token, newest));
        }
    }
}
