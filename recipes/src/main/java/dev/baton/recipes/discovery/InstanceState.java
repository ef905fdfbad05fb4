package dev.baton.recipes.discovery;

/** The state of an instance, which determines whether clients send requests to it. */
public enum InstanceState {
    /** The instance is registered, but cannot serve requests at the moment. */
    STARTING,
    /** The instance is ready to serve requests. */
    UP,
    /**
     * The instance is shutting down gracefully: it finishes its current requests, receives no new ones, and will
     * deregister soon.
     */
    DRAINING
}
