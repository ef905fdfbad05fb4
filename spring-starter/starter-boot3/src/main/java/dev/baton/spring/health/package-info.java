/** The Spring Boot Actuator health indicator. A health check reads the client's state without contacting a server. */
@NullMarked
package dev.baton.spring.health;

import org.jspecify.annotations.NullMarked;
