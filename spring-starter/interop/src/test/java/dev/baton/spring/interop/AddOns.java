package dev.baton.spring.interop;

import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/** Keeps Eureka, Gateway, Jasypt and Modulith out of an application unless its property {@code add-on} names one of them. */
final class AddOns implements AutoConfigurationImportFilter, EnvironmentAware {
    private String selected = "";

    @Override
    public void setEnvironment(Environment environment) {
        selected = environment.getProperty("add-on", "");
    }

    @Override
    public boolean[] match(String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            String name = String.valueOf(classes[i]); // null if another filter has removed the class
            matches[i] = Stream.of("eureka", "gateway", "jasypt", "modulith")
                    .filter(name::contains)
                    .allMatch(selected::equals);
        }
        return matches;
    }
}
