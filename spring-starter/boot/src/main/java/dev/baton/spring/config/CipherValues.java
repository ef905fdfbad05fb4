package dev.baton.spring.config;

import org.springframework.boot.SpringApplication;
import org.springframework.cloud.bootstrap.encrypt.AbstractEnvironmentDecrypt;
import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.bootstrap.encrypt.EnvironmentDecryptApplicationInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Decrypts <code>{cipher}</code> values again after a change. Spring Cloud keeps their plain text in a separate
 * property source, which takes precedence and would hide every change to them.
 */
final class CipherValues {
    private static final String DECRYPTED = AbstractEnvironmentDecrypt.DECRYPTED_PROPERTY_SOURCE_NAME;

    private CipherValues() {}

    /**
     * Updates the property source that holds the decrypted values.
     *
     * @throws IllegalStateException if a value cannot be decrypted, in which case nothing is changed
     */
    static void decrypt(ConfigurableEnvironment environment, ConfigurableApplicationContext context) {
        MutablePropertySources sources = environment.getPropertySources();
        if (!sources.contains(DECRYPTED) && !areImported(environment)) {
            return;
        }
        // Work on a copy, so that other threads keep reading plain text in the meantime.
        ConfigurableEnvironment copy = EnvironmentUpdate.copyOf(environment);
        copy.getPropertySources().remove(DECRYPTED);
        // Run both of Spring Cloud's decryptors. Only one of them takes effect, depending on whether the application
        // uses a bootstrap context.
        new DecryptEnvironmentPostProcessor().postProcessEnvironment(copy, new SpringApplication());
        context.getBeanProvider(EnvironmentDecryptApplicationInitializer.class).ifUnique(initializer -> {
            GenericApplicationContext holder = new GenericApplicationContext();
            holder.setEnvironment(copy);
            initializer.initialize(holder);
        });
        PropertySource<?> decrypted = copy.getPropertySources().get(DECRYPTED);
        if (decrypted == null) {
            sources.remove(DECRYPTED);
        } else if (sources.contains(DECRYPTED)) {
            sources.replace(DECRYPTED, decrypted);
        } else {
            sources.addFirst(decrypted);
        }
    }

    private static boolean areImported(ConfigurableEnvironment environment) {
        return BatonPropertySource.in(environment).stream()
                .flatMap(source -> source.values().values().stream())
                .anyMatch(value -> value.startsWith(AbstractEnvironmentDecrypt.ENCRYPTED_PROPERTY_PREFIX));
    }
}
