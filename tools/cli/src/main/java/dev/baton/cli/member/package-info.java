/** The commands that change the ensemble's membership and its leader. */
@NullMarked
package dev.baton.cli.member;

import org.jspecify.annotations.NullMarked;
