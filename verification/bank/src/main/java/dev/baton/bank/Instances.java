package dev.baton.bank;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs Spring Boot applications in this JVM. Each instance has its own context, connection pool and clients. */
final class Instances implements AutoCloseable {
    private static final int PER_APPLICATION = 2;

    private final Servers servers;
    private final Map<Application, List<ConfigurableApplicationContext>> running = new HashMap<>();

    private record Application(Class<?> source, List<String> properties) {}

    @EnableAutoConfiguration
    static class Defaults {}

    Instances(Servers servers) {
        this.servers = servers;
    }

    /** Returns the instances of the application with the given bean and properties, and starts them on first use. */
    List<ConfigurableApplicationContext> of(Class<?> source, String... properties) {
        var instances = running.computeIfAbsent(new Application(source, List.of(properties)), key -> new ArrayList<>());
        while (instances.size() < PER_APPLICATION) {
            instances.add(
                    application(servers).sources(source).properties(properties).run());
        }
        return instances;
    }

    /** Returns an application that has only its auto-configured beans and the addresses of the servers. */
    static SpringApplicationBuilder application(Servers servers) {
        return new SpringApplicationBuilder(Defaults.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .initializers(context -> context.getBeanFactory().registerSingleton("servers", servers))
                .properties(
                        "spring.application.name=bank",
                        "spring.main.banner-mode=off",
                        "spring.datasource.url=" + servers.postgres(),
                        "baton.connect-string=" + servers.zooKeeper());
    }

    @Override
    public void close() {
        running.values().forEach(instances -> instances.forEach(ConfigurableApplicationContext::close));
    }
}
