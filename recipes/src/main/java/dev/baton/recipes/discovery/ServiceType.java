package dev.baton.recipes.discovery;

/** Determines how long a registration lasts. The names match those in Curator's JSON. */
public enum ServiceType {
    /** The registration lasts as long as the session of the process that made it. */
    DYNAMIC,
    /** The registration stays until a client removes it. */
    STATIC,
    /** The registration stays until a client removes it. */
    PERMANENT,
    /**
     * The registration lasts as long as the session, and the server appends a sequence number to the name of its znode,
     * so it never replaces another registration. Ids must still be unique, since views identify instances by id.
     */
    DYNAMIC_SEQUENTIAL
}
