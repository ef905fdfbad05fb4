/** Tests a release: the files that it contains, and what users can do with them. */
@org.jspecify.annotations.NullMarked
package dev.baton.release;
