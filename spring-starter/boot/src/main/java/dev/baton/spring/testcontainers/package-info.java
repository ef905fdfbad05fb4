/** Connection details for {@code @ServiceConnection} containers, for tests and development. */
@NullMarked
package dev.baton.spring.testcontainers;

import org.jspecify.annotations.NullMarked;
