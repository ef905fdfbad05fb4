package dev.baton.testing.shaded;

/**
 * A marker class for {@code baton-testing-shaded}, which contains the classes of {@code baton-testing} and
 * {@code baton-server} under their usual names. See those artifacts for their sources and Javadoc.
 *
 * <p>The server needs Netty 4.2. This artifact has its own copy below this package, so the application can stay on
 * Netty 4.1. Use it instead of the other two artifacts, not in addition to them.
 */
public final class ShadedTestKit {
    private ShadedTestKit() {}
}
