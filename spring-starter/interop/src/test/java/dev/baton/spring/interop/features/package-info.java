/** The same features with Redisson, ShedLock and Baton. {@code docs/reference/spring-boot.md} shows them. */
@NullMarked
package dev.baton.spring.interop.features;

import org.jspecify.annotations.NullMarked;
