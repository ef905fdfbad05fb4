/** The same features with Redisson, ShedLock and Baton. {@code docs/spring/migrate-from-redisson.md} shows them. */
@NullMarked
package dev.baton.spring.interop.features;

import org.jspecify.annotations.NullMarked;
