package dev.baton.spring.config;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.logging.DeferredLogFactory;

/** Stands in for the subclass in each starter, which this module cannot depend on. */
final class TestImportPostProcessor extends ImportPostProcessor implements EnvironmentPostProcessor {
    TestImportPostProcessor(DeferredLogFactory logs) {
        super(logs);
    }
}
