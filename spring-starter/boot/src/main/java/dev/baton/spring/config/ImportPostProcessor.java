package dev.baton.spring.config;

import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.autoconfigure.StartupClient;
import dev.baton.spring.config.BatonPropertySource.Imported;
import dev.baton.spring.test.TestClasses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Reads the imported sources as soon as Spring Boot has loaded all local files. A config data loader would be too early:
 * it runs before the profile-specific files, which may name other servers or enable the embedded one.
 *
 * <p>Each starter has a subclass, because {@code EnvironmentPostProcessor} moved to another package in Spring Boot 4.
 * Applications do not use this class.
 */
public abstract class ImportPostProcessor implements Ordered {
    private final Log log;

    /** Creates the post-processor. Its log messages are deferred until logging is configured. */
    protected ImportPostProcessor(DeferredLogFactory logs) {
        log = logs.getLog(ImportPostProcessor.class);
    }

    /** Returns an order before that of other post-processors, which may need or decrypt the imported properties. */
    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    /** Fills the imported sources of an environment. */
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        ConfigFollower running = ManualRefresh.followerOf(environment);
        if (running != null) {
            ManualRefresh.reload(running, environment);
            return;
        }
        List<BatonPropertySource> unread = new ArrayList<>(BatonPropertySource.in(environment));
        unread.removeIf(source -> source.imported() != null);
        Collections.reverse(unread); // into the order of the import
        if (!unread.isEmpty()) {
            read(unread, Binder.get(environment), application.getMainApplicationClass());
            ConfigurationPropertyCaching.get(environment).clear(); // the binder may have cached the property names
        }
    }

    /**
     * Reads the sources, unless there are no servers to read from yet.
     *
     * @param mainClass the application's main class, which in a Spring Boot test is the test class
     */
    private void read(List<BatonPropertySource> unread, Binder binder, @Nullable Class<?> mainClass) {
        BatonConfigProperties properties = StartupReader.properties(binder);
        if (!properties.enabled()
                || !binder.bind("baton.enabled", Boolean.class).orElse(true)) {
            return;
        }
        if (Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
            log.info("the import is not read during AOT processing, so its properties cannot affect which beans exist");
            return;
        }
        BatonConnectionDetails testServer = mainClass == null ? null : TestClasses.serverOf(mainClass);
        if (testServer == null && mainClass != null && TestClasses.isSlice(mainClass)) {
            log.info("the import is not read in a test slice, unless the test has its own server");
            return;
        }
        if (testServer == null
                && binder.bind("baton.embedded.enabled", Boolean.class).orElse(false)) {
            return; // the embedded server starts with the beans, and ConfigFollower then reads the sources
        }
        StartupClient client = new StartupClient(binder, testServer);
        Map<ConfigDataLocation, List<BatonPropertySource>> imports = unread.stream()
                .collect(Collectors.groupingBy(BatonPropertySource::location, LinkedHashMap::new, Collectors.toList()));
        imports.forEach((location, sources) -> {
            List<ConfigSource> paths =
                    sources.stream().map(BatonPropertySource::from).distinct().toList();
            Map<ConfigSource, Imported> found = new StartupReader(client, properties, location, paths, log).read();
            sources.forEach(source -> source.initialize(Objects.requireNonNull(found.get(source.from()))));
        });
    }
}
