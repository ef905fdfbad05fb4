/**
 * The annotations for methods that run under a lease: {@link dev.baton.spring.annotation.ClusterLock},
 * {@link dev.baton.spring.annotation.LeaderOnly}, {@link dev.baton.spring.annotation.ClusterScheduled} and
 * {@link dev.baton.spring.annotation.QueueListener}. The packages {@code lock}, {@code leader}, {@code job} and
 * {@code queue} implement them.
 *
 * <p>Inside such a method, {@link dev.baton.spring.annotation.CurrentLease} provides the fencing token. A transaction
 * that the method begins commits only while the client can prove that it still holds the lease.
 */
@NullMarked
package dev.baton.spring.annotation;

import org.jspecify.annotations.NullMarked;
