/**
 * What a server measures and reports for operators: counters, trends, the state of the other members, and the events
 * for its logs. {@link dev.baton.server.monitoring.ServerMonitor} receives the server's events.
 *
 * <p>These classes have timers and messages of their own, but no answer of theirs changes what a client or ZAB sees.
 * They read the server through {@link dev.baton.server.monitoring.MonitoredServer}, and {@code ServerView} passes their
 * answers on to operators. Like the rest of the server's logic, they have no threads, clocks or I/O.
 */
@NullMarked
package dev.baton.server.monitoring;

import org.jspecify.annotations.NullMarked;
