package dev.baton.spring.env;

import dev.baton.spring.config.ImportPostProcessor;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.logging.DeferredLogFactory;

/** Reads the configuration that {@code spring.config.import=baton:} imports. */
final class BatonEnvironmentPostProcessor extends ImportPostProcessor implements EnvironmentPostProcessor {
    BatonEnvironmentPostProcessor(DeferredLogFactory logs) {
        super(logs);
    }
}
