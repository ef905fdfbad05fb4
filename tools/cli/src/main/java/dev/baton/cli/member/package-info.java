/** The commands that change the membership and the leader. */
@NullMarked
package dev.baton.cli.member;

import org.jspecify.annotations.NullMarked;
