/**
 * The state machines of the recipes. They decide what to request from the ensemble, and what its replies mean.
 *
 * <p>A driver calls one method of a machine for each event, one at a time. The machine calls an interface of the driver
 * for each request and each report. It has no thread, clock, socket, random source or logger. So tests can run all
 * orders of events and all faults without a server.
 *
 * <p>This package is not part of the API and can change at any time.
 */
@NullMarked
package dev.baton.recipes.internal.statemachine;

import org.jspecify.annotations.NullMarked;
