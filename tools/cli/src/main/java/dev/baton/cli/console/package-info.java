/** The web console for ensembles whose servers have none. */
@NullMarked
package dev.baton.cli.console;

import org.jspecify.annotations.NullMarked;
