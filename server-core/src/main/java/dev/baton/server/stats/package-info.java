/** The immutable values in which a server describes its state and its statistics to operators. */
@NullMarked
package dev.baton.server.stats;

import org.jspecify.annotations.NullMarked;
