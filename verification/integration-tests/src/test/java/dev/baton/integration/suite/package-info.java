/**
 * Runs the same tests with two client libraries on two server products, in all four pairings. The tests observe only
 * what an application can see.
 */
@NullMarked
package dev.baton.integration.suite;

import org.jspecify.annotations.NullMarked;
