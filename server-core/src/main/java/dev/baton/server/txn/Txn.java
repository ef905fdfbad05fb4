package dev.baton.server.txn;

import dev.baton.wire.io.WireRecord;

/**
 * The body of a transaction. Several {@linkplain TxnType types} may share one body, so the {@link TxnHeader} or the
 * {@link SubTxn} contains the type. Code that handles the bodies uses a switch on {@link #kind()}.
 */
public sealed interface Txn extends WireRecord
        permits CreateTxn,
                CreateContainerTxn,
                CreateTtlTxn,
                DeleteTxn,
                SetDataTxn,
                SetAclTxn,
                CheckVersionTxn,
                CreateSessionTxn,
                CloseSessionTxn,
                ErrorTxn,
                MultiTxn {
    /** The kinds of transaction body, one per implementation, for use in switch statements. */
    enum Kind {
        CREATE,
        CREATE_CONTAINER,
        CREATE_TTL,
        DELETE,
        SET_DATA,
        SET_ACL,
        CHECK_VERSION,
        CREATE_SESSION,
        CLOSE_SESSION,
        ERROR,
        MULTI
    }

    /** Returns which kind of transaction body this is. */
    Kind kind();
}
