package dev.baton.spring.fence;

import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockState;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.spring.annotation.TestLease;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.transaction.LockCheck;
import dev.baton.spring.transaction.TrackedTransaction;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/** A lease under which a thread executes statements, and what the default fence does for it. */
record ThreadLease(FencedLease lease, Kind kind) {
    enum Kind {
        /** A lock or a leadership. Each write is fenced. */
        EXCLUSIVE,
        /** A job or a queue item. It may run twice, so only its transactions are fenced. */
        WORK,
        /** Like work, but its lock can end on purpose before its transaction, which so shares only at the commit. */
        SHEDLOCK
    }

    /** Returns a new list of this thread's leases, those of annotated methods first. */
    static List<ThreadLease> current(ConfigurableBeanFactory beans) {
        List<ThreadLease> leases = new ArrayList<>();
        for (FencedLease lease : LeaseScope.leases(LeaseScope.current())) {
            if (!(lease instanceof TestLease)) {
                boolean isWork = lease instanceof JobContext || lease instanceof WorkItem;
                leases.add(new ThreadLease(lease, isWork ? Kind.WORK : Kind.EXCLUSIVE));
            }
        }
        LockCheck.ofThread(beans).forEach(check -> leases.add(of(check)));
        return leases;
    }

    /**
     * Returns the leases under which Spring's committing transaction has run, even if the thread has left them. JPA sends
     * their writes only now.
     */
    static List<ThreadLease> ofCommit() {
        List<ThreadLease> leases = new ArrayList<>();
        TrackedTransaction transaction = TrackedTransaction.committing();
        if (transaction != null) {
            transaction.leaderships().forEach(lease -> leases.add(new ThreadLease(lease, Kind.EXCLUSIVE)));
            transaction.lockChecks().forEach(check -> leases.add(of(check)));
        }
        return leases;
    }

    private static ThreadLease of(LockCheck check) {
        return new ThreadLease(check.handle(), check.isOfRegistry() ? Kind.EXCLUSIVE : Kind.SHEDLOCK);
    }

    /** Returns whether {@code lockAtMostFor} or the end of the task has released ShedLock's lock. */
    boolean hasLapsed() {
        return kind == Kind.SHEDLOCK && ((LockHandle) lease).state() == LockState.RELEASED;
    }
}
