package dev.baton.spring.fence;

import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the default fence knows about one data source, and shares between its connections. Thread-safe. */
final class FencedSource {
    /** Short enough that a new grant needs no restart. */
    private static final long REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    final DefaultFences fences;
    final String name;

    /** The name of a transaction manager that is to be fenced and uses this data source, if one is known. */
    volatile @Nullable String manager;

    /** Whether the fence has worked on one of its databases. */
    volatile boolean hasWorked;

    /** Whether its last transaction that did not choose an isolation level was above READ COMMITTED on PostgreSQL. */
    volatile boolean keepsSnapshots;

    /** By the key of the database, of which a router has several. */
    final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

    FencedSource(DefaultFences fences, String name) {
        this.fences = fences;
        this.name = name;
    }

    /** Why a database cannot be fenced. It is not asked again for a while. */
    record Refusal(SQLException cause, long nanos) {
        boolean isRecent() {
            return System.nanoTime() - nanos < REFUSAL_NANOS;
        }
    }
}
