package dev.baton.spring.config;

import java.util.Set;

/** Propagates property changes to beans. */
interface RefreshListener {
    /**
     * Called after properties in the environment have changed.
     *
     * @param keys the names of all properties that were added, changed or removed
     */
    void onChange(Set<String> keys);

    /** Returns the monitor that other code holds while it refreshes the environment. */
    Object monitor();
}
