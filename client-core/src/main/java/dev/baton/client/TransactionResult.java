package dev.baton.client;

import dev.baton.data.Stat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a committed {@link Transaction}. Deletes and checks have no results of their own. */
public final class TransactionResult {
    /** For each operation, the {@link CreateResult} of a create, the {@link Stat} of a setData, or null. */
    private final List<@Nullable Object> results;

    private final long zxid;

    TransactionResult(List<@Nullable Object> results, long zxid) {
        this.results = results;
        this.zxid = zxid;
    }

    /**
     * Returns the znode that an operation created. ZooKeeper 3.6 and early 3.7 and 3.8 releases do not return its stat;
     * the client then derives the stat from the transaction, with {@code ctime} and {@code mtime} set to 0.
     *
     * @param index the zero-based position of the operation in the transaction
     */
    public CreateResult created(int index) {
        if (results.get(index) instanceof CreateResult created) {
            return created;
        }
        throw new IllegalArgumentException("operation " + index + " is not a create");
    }

    /**
     * Returns the new stat of the znode whose data an operation replaced.
     *
     * @param index the zero-based position of the operation in the transaction
     */
    public Stat stat(int index) {
        if (results.get(index) instanceof Stat stat) {
            return stat;
        }
        throw new IllegalArgumentException("operation " + index + " is not a setData");
    }

    /** Returns the number of operations. */
    public int size() {
        return results.size();
    }

    /** Returns the zxid of the transaction. */
    public long zxid() {
        return zxid;
    }

    @Override
    public String toString() {
        return "TransactionResult[" + size() + " operations, zxid=0x" + Long.toHexString(zxid) + "]";
    }
}
