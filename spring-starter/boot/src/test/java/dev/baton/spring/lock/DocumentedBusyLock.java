package dev.baton.spring.lock;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.LockNotAcquiredException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** The code of {@code docs/spring/locks.md} for a busy lock. {@code LockedResultsTest} runs it. */
class DocumentedBusyLock {
    private final Runnable catalog;

    DocumentedBusyLock(Runnable catalog) {
        this.catalog = catalog;
    }

    // tag::page[]
    @ClusterLock(name = "reindex", timeout = "0s") // does not wait
    public void reindex() {
        catalog.run();
    }

    @RestControllerAdvice
    static class LockErrors {
        @ExceptionHandler
        ProblemDetail notAcquired(LockNotAcquiredException e) {
            return ProblemDetail.forStatus(e.isBusy() ? HttpStatus.CONFLICT : HttpStatus.SERVICE_UNAVAILABLE);
        }
    }
    // end::page[]
}
