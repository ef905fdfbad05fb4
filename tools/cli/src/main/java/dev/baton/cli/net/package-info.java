/** Connections to servers that need no session of a client: four-letter words and admin HTTP. */
@NullMarked
package dev.baton.cli.net;

import org.jspecify.annotations.NullMarked;
