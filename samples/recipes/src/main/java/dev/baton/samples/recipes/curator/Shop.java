package dev.baton.samples.recipes.curator;

import java.net.URI;

/** The application that the examples call. */
interface Shop {
    /** A step that can fail. */
    interface Step {
        void run() throws Exception;
    }

    void log(String message);

    void countStock();

    void readPrices();

    void print();

    void startReports();

    void stopReports();

    void cleanUp();

    /** Prepares in the background and runs the step afterwards. */
    void prepare(Step whenDone);

    void ship(String order);

    void call(String address, int port);

    String call(URI service);

    /** Blocks while the application runs. */
    void awaitShutdown();
}
