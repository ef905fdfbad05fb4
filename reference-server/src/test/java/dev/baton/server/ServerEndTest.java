package dev.baton.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks how a server stops on its own. */
class ServerEndTest {
    private final ServerEnd end = new ServerEnd();
    private final CountDownLatch closed = new CountDownLatch(1);

    @Test
    void theHandleTellsTheFirstErrorAndTheServerCloses() throws Exception {
        end.onFailure(closed::countDown);
        end.accept(new OutOfMemoryError("made by the test"));
        end.accept(new IllegalStateException("comes of the first"));
        assertThat(end.reason()).isCompletedWithValue("defect: java.lang.OutOfMemoryError: made by the test");
        assertThat(closed.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void anErrorThatCannotBeDescribedEndsTheServerToo() {
        end.accept(new Error() {
            private static final long serialVersionUID = 1L;

            @Override
            public String toString() {
                throw new OutOfMemoryError("made by the test");
            }
        });
        assertThat(end.reason()).isCompletedWithValue("defect: out of memory while reporting an internal error");
    }

    @Test
    void aServerThatFailsWhileItStartsIsClosedWhenItHasStarted() throws Exception {
        end.fail("storage failed");
        end.onFailure(closed::countDown);
        assertThat(closed.await(60, TimeUnit.SECONDS)).isTrue();
    }
}
