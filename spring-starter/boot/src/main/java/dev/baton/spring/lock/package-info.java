/**
 * A Spring Integration {@code LockRegistry} with distributed locks. It works with everything that uses such a registry:
 * aggregators, pollers, leader initiators, and an application's own code. Each lock has a fencing token.
 */
@NullMarked
package dev.baton.spring.lock;

import org.jspecify.annotations.NullMarked;
