package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RefusalLogLimiterTest {
    private final RefusalLogLimiter limiter = new RefusalLogLimiter();

    private enum Reason {
        BAD_LENGTH,
        TOO_MANY
    }

    private boolean tryPass(Reason reason, String host, int port, int second) {
        return limiter.tryPass(reason, new InetSocketAddress(host, port), TimeUnit.SECONDS.toNanos(second));
    }

    /** A load balancer may keep sending health checks for years, which must not flood the log. */
    @Test
    void aHostThatKeepsTryingGetsOneLineInTenMinutes() {
        assertThat(tryPass(Reason.BAD_LENGTH, "10.0.0.1", 1, 0)).isTrue();
        for (int second = 1; second < 600; second++) {
            assertThat(tryPass(Reason.BAD_LENGTH, "10.0.0.1", 1 + second, second))
                    .isFalse();
        }
        assertThat(tryPass(Reason.TOO_MANY, "10.0.0.1", 1, 599)).isTrue();
        assertThat(tryPass(Reason.BAD_LENGTH, "10.0.0.1", 1, 600)).isTrue();
    }

    /**
     * A host whose log line was suppressed must be logged later. Otherwise, if two hosts always connected at the same
     * time, the log would only ever name one of them.
     */
    @Test
    void aHostWithoutALineGetsItInALaterSecond() {
        assertThat(tryPass(Reason.BAD_LENGTH, "10.0.0.1", 1, 0)).isTrue();
        assertThat(tryPass(Reason.BAD_LENGTH, "10.0.0.2", 1, 0)).isFalse();
        assertThat(tryPass(Reason.BAD_LENGTH, "10.0.0.1", 1, 1)).isFalse();
        assertThat(tryPass(Reason.BAD_LENGTH, "10.0.0.2", 1, 1)).isTrue();
    }
}
