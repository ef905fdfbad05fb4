/** The commands that change members and the leader. */
@NullMarked
package dev.baton.cli.member;

import org.jspecify.annotations.NullMarked;
