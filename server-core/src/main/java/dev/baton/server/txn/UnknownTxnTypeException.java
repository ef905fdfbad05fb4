package dev.baton.server.txn;

/**
 * Indicates a transaction type that this version does not know. The transaction is not corrupt; a newer server wrote
 * it. The reader must stop, because skipping it would make this tree diverge from the others.
 */
public final class UnknownTxnTypeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnknownTxnTypeException(int type) {
        super("transaction type " + type + " is not supported by this version");
    }
}
