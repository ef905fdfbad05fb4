/** The {@code baton doctor} command. */
@NullMarked
package dev.baton.cli.doctor;

import org.jspecify.annotations.NullMarked;
