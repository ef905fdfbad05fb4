package dev.baton.testing;

import org.junit.jupiter.api.extension.ExtensionContext.Store.CloseableResource;

/** A resource that JUnit's store closes. JUnit before 5.13 does not close a plain {@link AutoCloseable}. */
@SuppressWarnings("deprecation")
interface StoredResource extends CloseableResource, AutoCloseable {
    @Override
    void close();
}
