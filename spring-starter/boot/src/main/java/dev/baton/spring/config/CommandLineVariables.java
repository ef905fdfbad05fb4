package dev.baton.spring.config;

import static org.springframework.core.env.StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.springframework.boot.SpringApplication;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Keeps Spring Boot from taking the environment variables of the {@code baton} command for the starter's properties.
 * They move to a property source in which only their exact names match, so {@code ${BATON_AUTH}} still resolves.
 *
 * <p>Each starter has a subclass, as it has of {@link ImportPostProcessor}. Applications do not use this class.
 */
public abstract class CommandLineVariables implements Ordered {
    /** The variables whose names Spring Boot maps to a property of the starter, or to a prefix that it binds. */
    private static final Set<String> COLLIDING = Set.of("BATON_AUTH", "BATON_CONFIG");

    /** Creates the post-processor. */
    protected CommandLineVariables() {}

    /** Returns an order before that of Spring Boot's post-processors, which wrap the variables and resolve imports. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** Moves the variables, if any of them is set. */
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        MutablePropertySources sources = environment.getPropertySources();
        if (sources.get(SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME) instanceof SystemEnvironmentPropertySource system) {
            Map<String, Object> kept = new HashMap<>();
            Map<String, Object> moved = new HashMap<>();
            system.getSource().forEach((name, value) -> (COLLIDING.contains(name) ? moved : kept).put(name, value));
            if (!moved.isEmpty()) {
                sources.replace(system.getName(), new SystemEnvironmentPropertySource(system.getName(), kept));
                sources.addAfter(system.getName(), new MapPropertySource("batonCommandLineVariables", moved));
            }
        }
    }
}
