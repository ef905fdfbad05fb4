/** Serves the web console for ensembles whose servers do not include it. */
@NullMarked
package dev.baton.cli.console;

import org.jspecify.annotations.NullMarked;
