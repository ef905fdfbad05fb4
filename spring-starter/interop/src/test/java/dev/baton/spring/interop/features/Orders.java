package dev.baton.spring.interop.features;

/** The application of the examples. Its methods do nothing, unless a test overrides them. */
interface Orders {
    /** A step that can fail. */
    interface Step {
        void run() throws Exception;
    }

    default void ship(long id, long fencingToken) {}

    default void sendInvoices() {}

    default void deleteOld() {}

    default void printLabel() {}

    default void readPrices() {}

    default void moveStock() {}

    default void show(String text) {}

    /** Loads data in the background, and runs the step afterwards. */
    default void load(Step whenDone) {}
}
