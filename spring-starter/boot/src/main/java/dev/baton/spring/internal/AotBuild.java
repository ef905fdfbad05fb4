package dev.baton.spring.internal;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import org.springframework.aot.AotDetector;

/** Spring AOT chooses the beans during the build, so a property that is set later neither adds nor removes one. */
public final class AotBuild {
    private AotBuild() {}

    /** Fails under AOT. Call it if the beans contradict the value of a property on which a guarantee depends. */
    public static void refuseLateProperty(String property, String value) {
        if (AotDetector.useGeneratedArtifacts()) {
            throw new BatonConfigurationException(
                    property,
                    value,
                    "it has no effect, because the application was built with Spring AOT and another value",
                    "Set " + property + "=" + value + " for the build too.");
        }
    }
}
