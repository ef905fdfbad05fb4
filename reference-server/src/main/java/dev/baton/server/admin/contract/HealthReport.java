package dev.baton.server.admin.contract;

import dev.baton.server.health.Verdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The answer to {@code health}, which has the parts of a {@link Verdict}. */
public record HealthReport(Verdict.Level level, @Nullable Integer spareVoters, List<Verdict.Finding> findings) {
    public static HealthReport of(Verdict verdict) {
        return new HealthReport(verdict.level(), verdict.spare(), verdict.findings());
    }
}
