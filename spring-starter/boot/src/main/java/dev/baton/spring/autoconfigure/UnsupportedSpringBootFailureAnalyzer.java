package dev.baton.spring.autoconfigure;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports the versions on the class path and the right artifact for this Spring Boot version. */
final class UnsupportedSpringBootFailureAnalyzer extends AbstractFailureAnalyzer<UnsupportedSpringBootException> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, UnsupportedSpringBootException cause) {
        return new FailureAnalysis(
                "Baton's starter does not match this version of Spring Boot: " + cause.getMessage()
                        + ".\n\n    Spring Boot 4.x         dev.baton:baton-spring-boot-starter\n    Spring Boot 3.4, 3.5   "
                        + " dev.baton:baton-spring-boot3-starter",
                cause.action(),
                cause);
    }
}
