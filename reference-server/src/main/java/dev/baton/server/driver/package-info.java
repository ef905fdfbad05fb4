/**
 * Drives the state machine on one thread. The driver reads the clock, passes inputs to the state machine, and executes
 * its outputs. The thread belongs to the event loop of the network layer. This package uses it only as a scheduled
 * executor, so it depends neither on sockets nor on files.
 */
@NullMarked
package dev.baton.server.driver;

import org.jspecify.annotations.NullMarked;
