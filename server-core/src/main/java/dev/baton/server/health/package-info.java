/**
 * Assesses the health of an ensemble from what is known about its members. The servers and the command-line tool
 * collect their evidence differently, but both use {@link dev.baton.server.health.Verdict}, so they draw the same
 * conclusions.
 */
@NullMarked
package dev.baton.server.health;

import org.jspecify.annotations.NullMarked;
