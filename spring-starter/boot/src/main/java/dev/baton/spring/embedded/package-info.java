/**
 * An embedded server for development. {@code baton.embedded.enabled=true} starts it and connects the client to it. The
 * server is standalone and stops with the application, so it refuses to start with a production profile.
 */
@NullMarked
package dev.baton.spring.embedded;

import org.jspecify.annotations.NullMarked;
