/**
 * Consistency checks for applications that run as several instances. A {@link dev.baton.testing.history.History}
 * records a test's calls and finds results that no correct application could have returned.
 *
 * <p>Only {@link dev.baton.testing.history.HistoryExtension} needs JUnit, which is an optional dependency.
 */
@NullMarked
package dev.baton.testing.history;

import org.jspecify.annotations.NullMarked;
