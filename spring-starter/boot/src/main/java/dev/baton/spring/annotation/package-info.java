/**
 * Annotations for methods that must run on only one instance at a time:
 * {@link dev.baton.spring.annotation.ClusterLock}, {@link dev.baton.spring.annotation.LeaderOnly} and
 * {@link dev.baton.spring.annotation.ClusterScheduled}.
 *
 * <p>Inside such a method, {@link dev.baton.spring.annotation.CurrentLease} provides the fencing token. A transaction
 * that the method begins commits only while the client can prove that it still holds the lease.
 */
@NullMarked
package dev.baton.spring.annotation;

import org.jspecify.annotations.NullMarked;
