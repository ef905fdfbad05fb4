/**
 * Distributed locks: {@link dev.baton.spring.annotation.ClusterLock}, {@link dev.baton.spring.lock.LockTemplate}
 * for the same locks in code, and a Spring Integration {@code LockRegistry}
 * for aggregators, pollers and leader initiators. Each lock has a fencing token.
 */
@NullMarked
package dev.baton.spring.lock;

import org.jspecify.annotations.NullMarked;
