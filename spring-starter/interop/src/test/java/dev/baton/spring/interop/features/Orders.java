package dev.baton.spring.interop.features;

/** The application of the examples. Its methods do nothing, unless a test overrides them. */
interface Orders {
    default void ship(long id, long fencingToken) {}

    default long customerOf(long id) {
        return 0;
    }

    default void payFromCredit(long id) {}

    default void sendInvoices() {}

    default void deleteOld() {}
}
