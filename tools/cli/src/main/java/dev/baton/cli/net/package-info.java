/** Lightweight connections that do not need the full client: four-letter words, admin HTTP and short sessions. */
@NullMarked
package dev.baton.cli.net;

import org.jspecify.annotations.NullMarked;
