package dev.baton.spring.config;

import java.util.Set;
import org.springframework.core.env.ConfigurableEnvironment;

/** Propagates property changes to beans. */
interface RefreshListener {
    /**
     * Called after properties in the environment have changed.
     *
     * @param keys the names of all properties that were added, changed or removed
     */
    void onChange(Set<String> keys);

    /**
     * Decrypts the encrypted properties of an environment again.
     *
     * @throws IllegalStateException if a value cannot be decrypted
     */
    void decrypt(ConfigurableEnvironment environment);

    /** Returns the monitor that other code holds while it refreshes the environment. */
    Object monitor();
}
