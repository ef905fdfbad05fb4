/**
 * Metrics and tracing with Micrometer.
 *
 * <ul>
 *   <li>{@link dev.baton.bindings.metrics.RequestMetrics} and {@link dev.baton.bindings.metrics.RequestObservations}
 *       measure and trace a client's requests.
 *   <li>{@link dev.baton.bindings.metrics.LockMetrics} and {@link dev.baton.bindings.metrics.LeaderMetrics} measure
 *       locks and leader elections.
 * </ul>
 *
 * <p>The application must provide micrometer-core and, for lock and election metrics, the recipes.
 */
@NullMarked
package dev.baton.bindings.metrics;

import org.jspecify.annotations.NullMarked;
