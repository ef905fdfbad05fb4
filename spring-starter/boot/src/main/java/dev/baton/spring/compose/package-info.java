/** Connection details for the {@code baton} and {@code zookeeper} services of a Docker Compose file. */
@NullMarked
package dev.baton.spring.compose;

import org.jspecify.annotations.NullMarked;
