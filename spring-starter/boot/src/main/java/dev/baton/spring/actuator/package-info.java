/** Spring Boot Actuator support, which exposes the state of the client and its recipes. */
@NullMarked
package dev.baton.spring.actuator;

import org.jspecify.annotations.NullMarked;
