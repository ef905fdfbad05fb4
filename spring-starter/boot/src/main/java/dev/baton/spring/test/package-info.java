/**
 * Connects the application under test to the {@code @BatonTest} server, if the Spring test class has that annotation.
 */
@NullMarked
package dev.baton.spring.test;

import org.jspecify.annotations.NullMarked;
