/** Protocol types that appear in the client API: stats, ACLs, error codes, create modes and watch types. */
@NullMarked
package dev.baton.data;

import org.jspecify.annotations.NullMarked;
