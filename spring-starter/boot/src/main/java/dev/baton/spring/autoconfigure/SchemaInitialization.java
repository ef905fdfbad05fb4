package dev.baton.spring.autoconfigure;

/** Determines when the starter creates the table of the fence or the outbox, and applies the upgrade steps that only add. */
public enum SchemaInitialization {
    /** Create the table only in an in-memory database. */
    EMBEDDED,
    /** Create the table in any database, unless it already exists. */
    ALWAYS,
    /** Never create the table; a migration tool or an administrator does. */
    NEVER
}
