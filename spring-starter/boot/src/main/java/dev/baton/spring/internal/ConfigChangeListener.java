package dev.baton.spring.internal;

/**
 * A bean that follows the configuration imported from Baton, with or without Spring Cloud. The refresh events of Spring
 * Cloud do not suffice, because a change can still be undone after they have been published.
 */
public interface ConfigChangeListener {
    /** Called before the environment changes. Until {@link #afterChange}, it may show values that will be refused. */
    void beforeChange();

    /** Called when the change has been accepted or undone. */
    void afterChange();
}
