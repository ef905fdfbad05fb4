/**
 * Starts leader latches, scheduled jobs and other recipes when the application is ready, and stops them before its
 * thread pools shut down.
 */
@NullMarked
package dev.baton.spring.recipes;

import org.jspecify.annotations.NullMarked;
