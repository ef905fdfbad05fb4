/** The items of a {@link dev.baton.client.cache.WatchStream}, and the freshness of a cache. */
@NullMarked
package dev.baton.client.stream;

import org.jspecify.annotations.NullMarked;
