/**
 * The recipes' state machines, which decide what to request from the ensemble and what its replies mean.
 *
 * <p>A driver calls one method of a state machine for each event, one at a time. The state machine calls back through
 * an interface for each request and report. It has no thread, clock, socket, random source or logger, so tests can
 * exercise every ordering of events and every fault without a server.
 *
 * <p>This package is not part of the API and can change at any time.
 */
@NullMarked
package dev.baton.recipes.internal.statemachine;

import org.jspecify.annotations.NullMarked;
