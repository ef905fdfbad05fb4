package dev.baton.spring.internal;

import org.springframework.util.StringValueResolver;

/**
 * A bean that parses annotation attributes with placeholders. An instance refuses a configuration change that it
 * rejects, because the next startup would fail.
 */
public interface AttributeCheck {
    /**
     * Parses the attributes again without applying them, and throws an exception if one is invalid.
     *
     * @param resolver resolves placeholders with the properties to try
     */
    void checkAttributes(StringValueResolver resolver);
}
