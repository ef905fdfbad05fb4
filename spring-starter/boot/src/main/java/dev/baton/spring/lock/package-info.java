/**
 * Distributed locks: {@link dev.baton.spring.annotation.ClusterLock}, and a Spring Integration {@code LockRegistry}
 * for aggregators, pollers, leader initiators and an application's own code. Each lock has a fencing token.
 */
@NullMarked
package dev.baton.spring.lock;

import org.jspecify.annotations.NullMarked;
