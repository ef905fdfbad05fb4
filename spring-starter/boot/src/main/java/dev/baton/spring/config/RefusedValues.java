package dev.baton.spring.config;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.validation.FieldError;

/** Finds the properties whose values were rejected during decryption, type conversion or validation. */
final class RefusedValues {
    private RefusedValues() {}

    /**
     * Returns the changed properties that were rejected, or an empty set if the exception has another cause.
     *
     * @param keys the names of the properties that have changed
     */
    static Set<String> find(Throwable failure, Collection<String> keys) {
        Set<ConfigurationPropertyName> refused = new LinkedHashSet<>();
        ConfigurationPropertyName bean = null;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException bind) {
                bean = bind.getName();
                refused.add(bean);
            } else if (cause instanceof BindValidationException validation && bean != null) {
                addFields(validation, bean, refused);
            }
        }
        Set<String> exact = new TreeSet<>();
        Set<String> below = new TreeSet<>();
        for (String key : keys) {
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
            // Spring Cloud identifies a {cipher} value that it cannot decrypt only in the exception message.
            if (refused.contains(name) || ("Cannot decrypt: key=" + key).equals(failure.getMessage())) {
                exact.add(key);
            } else if (isBelow(bean, name)) {
                below.add(key);
            }
        }
        return exact.isEmpty() ? below : exact;
    }

    private static void addFields(
            BindValidationException validation,
            ConfigurationPropertyName bean,
            Set<ConfigurationPropertyName> refused) {
        List<FieldError> fields = validation.getValidationErrors().getAllErrors().stream()
                .filter(FieldError.class::isInstance)
                .map(FieldError.class::cast)
                .toList();
        fields.forEach(error -> refused.add(ConfigurationPropertyName.adapt(bean + "." + error.getField(), '.')));
    }

    private static boolean isBelow(@Nullable ConfigurationPropertyName bean, ConfigurationPropertyName name) {
        return bean != null && bean.isAncestorOf(name);
    }
}
