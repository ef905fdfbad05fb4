package dev.baton.client;

import dev.baton.data.Stat;
import java.util.List;

/**
 * The result of a committed {@link Transaction}.
 *
 * @param results one result per operation, in order
 * @param zxid the zxid of the transaction
 */
public record TransactionResult(List<OpResult> results, long zxid) {
    /**
     * Returns the znode that an operation created. ZooKeeper 3.6 and early 3.7 and 3.8 releases do not return its stat;
     * the client then derives the stat from the transaction, with {@code ctime} and {@code mtime} set to 0.
     *
     * @param index the zero-based position of the operation in the transaction
     */
    public CreateResult created(int index) {
        if (results.get(index) instanceof OpResult.Create create) {
            return create.created();
        }
        throw new IllegalArgumentException(
                "operation " + index + " is " + results.get(index).kind() + ", not CREATE");
    }

    /**
     * Returns the new stat of the znode whose data an operation replaced.
     *
     * @param index the zero-based position of the operation in the transaction
     */
    public Stat stat(int index) {
        if (results.get(index) instanceof OpResult.SetData setData) {
            return setData.stat();
        }
        throw new IllegalArgumentException(
                "operation " + index + " is " + results.get(index).kind() + ", not SET_DATA");
    }
}
