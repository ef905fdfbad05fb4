/** Leader election for methods with {@link dev.baton.spring.annotation.LeaderOnly}. */
@NullMarked
package dev.baton.spring.leader;

import org.jspecify.annotations.NullMarked;
