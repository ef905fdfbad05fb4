/** The part of the configuration import that depends on the version of Spring Boot. */
@NullMarked
package dev.baton.spring.env;

import org.jspecify.annotations.NullMarked;
