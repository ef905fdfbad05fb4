/** What recipes and caches are built on. Exported only to Baton's own modules. */
@NullMarked
package dev.baton.client.internal.recipe;

import org.jspecify.annotations.NullMarked;
