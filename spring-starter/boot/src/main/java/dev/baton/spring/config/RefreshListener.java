package dev.baton.spring.config;

import java.util.Set;

/** Propagates property changes to beans. */
@FunctionalInterface
interface RefreshListener {
    /**
     * Applies a change of the environment.
     *
     * @param keys the names of all properties that were added, changed or removed
     */
    void onChange(Set<String> keys);
}
