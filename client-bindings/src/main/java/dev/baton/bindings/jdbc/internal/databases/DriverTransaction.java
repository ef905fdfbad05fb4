package dev.baton.bindings.jdbc.internal.databases;

/** The state of a connection's transaction, as the database has last reported it to the driver. */
public enum DriverTransaction {
    /** The driver does not tell, or a wrapper hides it. */
    UNKNOWN,
    /** No transaction has begun, even if the connection is not in auto-commit mode. */
    IDLE,
    OPEN,
    /** The transaction accepts nothing but a rollback. */
    FAILED
}
