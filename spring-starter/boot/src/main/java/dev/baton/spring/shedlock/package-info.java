/** A ShedLock lock provider backed by Baton locks. */
@NullMarked
package dev.baton.spring.shedlock;

import org.jspecify.annotations.NullMarked;
