package dev.baton.recipes.lock;

import dev.baton.recipes.internal.contention.ContentionDriver;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The acquisitions of one semaphore that are not over, and their participants. Thread-safe. */
final class ActiveAcquisitions {
    // guarded by this
    private final Set<ContentionDriver> drivers = new LinkedHashSet<>();
    private final Set<PermitAcquisition> acquisitions = new LinkedHashSet<>();

    void add(ContentionDriver driver) {
        synchronized (this) {
            drivers.add(driver);
        }
        driver.finished().thenRun(() -> remove(driver));
    }

    private synchronized void remove(ContentionDriver driver) {
        drivers.remove(driver);
    }

    synchronized void begin(PermitAcquisition acquisition) {
        acquisitions.add(acquisition);
    }

    synchronized void end(PermitAcquisition acquisition) {
        acquisitions.remove(acquisition);
    }

    /** Returns the acquisitions that are not over. */
    synchronized List<PermitAcquisition> acquisitions() {
        return List.copyOf(acquisitions);
    }

    void ruleChanged() {
        List<ContentionDriver> all;
        synchronized (this) {
            all = new ArrayList<>(drivers);
        }
        all.forEach(ContentionDriver::ruleChanged);
    }
}
