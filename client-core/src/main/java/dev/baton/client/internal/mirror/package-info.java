/** The driver of the copies that caches and recipes keep. The module exports this package to the recipes only. */
@NullMarked
package dev.baton.client.internal.mirror;

import org.jspecify.annotations.NullMarked;
