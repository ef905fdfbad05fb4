package dev.baton.spring.internal;

import dev.baton.spring.annotation.ClusterLock;

/** Has an annotated method that a subclass in another package cannot override. */
public class BaseInAnotherPackage {
    @ClusterLock(name = "x")
    void work() {}
}
