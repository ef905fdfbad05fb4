/**
 * Runs the same tests with two client libraries on two kinds of server, in all four pairings. The tests see what an
 * application sees.
 */
@NullMarked
package dev.baton.integration.suite;

import org.jspecify.annotations.NullMarked;
