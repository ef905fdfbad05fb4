package dev.baton.spring.internal;

import dev.baton.spring.annotation.QueueListener;
import org.springframework.transaction.annotation.Transactional;

/** A listener that the proxy of a subclass in another package cannot intercept. */
public class PackagePrivateListener {
    @QueueListener("a")
    @Transactional
    void receive(String text) {}
}
