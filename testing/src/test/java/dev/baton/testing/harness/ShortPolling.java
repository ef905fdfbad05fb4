package dev.baton.testing.harness;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Shortens Awaitility's polling in all modules that use this harness. By default, each wait takes at least 100 ms. */
public final class ShortPolling implements LauncherSessionListener {
    @Override
    public void launcherSessionOpened(LauncherSession session) {
        // Many extended tests poll by running a command, and would compete with the servers that they measure.
        if (!ServerProduct.isExtendedTier()) {
            Awaitility.setDefaultPollInterval(Duration.ofMillis(20));
        }
    }
}
