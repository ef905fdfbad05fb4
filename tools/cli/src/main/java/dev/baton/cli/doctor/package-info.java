/** The command {@code baton doctor}. */
@NullMarked
package dev.baton.cli.doctor;

import org.jspecify.annotations.NullMarked;
