package dev.baton.spring.autoconfigure;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/**
 * Fails startup if the starter does not support the application's Spring Boot version. Otherwise classes or the health
 * indicator would be missing. Each starter contains a resource with its artifact name.
 */
final class SpringBootVersionCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    static final String STARTER_FILE = "META-INF/baton-starter";

    /** The starters, each with a regular expression for the versions that it supports. */
    private enum Starter {
        // Before 3.4.4, Spring cannot read the class files of Java 25.
        BOOT3("baton-spring-boot3-starter", "3\\.(4\\.([4-9]|\\d\\d)|5\\.).*"),
        BOOT4("baton-spring-boot-starter", "4\\..*");

        private final String artifact;
        private final String versions;

        Starter(String artifact, String versions) {
            this.artifact = artifact;
            this.versions = versions;
        }

        static @Nullable Starter of(String springBoot) {
            for (Starter starter : values()) {
                if (springBoot.matches(starter.versions)) {
                    return starter;
                }
            }
            return null;
        }
    }

    /** Runs before {@code spring.config.import}, which could otherwise fail first with a misleading error. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        check(SpringBootVersion.getVersion(), starters(SpringBootVersionCheck.class.getClassLoader()));
    }

    /**
     * Checks the Spring Boot version against the starters on the class path.
     *
     * @param springBoot the version of Spring Boot
     * @param present the artifact names of the starters on the class path; if empty, only the version is checked
     * @throws UnsupportedSpringBootException if they are incompatible
     */
    static void check(String springBoot, List<String> present) {
        Starter needed = Starter.of(springBoot);
        if (needed == null || !present.stream().allMatch(needed.artifact::equals)) {
            throw new UnsupportedSpringBootException(springBoot, present, needed == null ? null : needed.artifact);
        }
    }

    private static List<String> starters(ClassLoader loader) {
        List<String> found = new ArrayList<>();
        try {
            for (URL file : Collections.list(loader.getResources(STARTER_FILE))) {
                try (InputStream in = file.openStream()) {
                    found.add(new String(in.readAllBytes(), StandardCharsets.UTF_8).strip());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }
}
