package dev.baton.server.zab.election;

import dev.baton.server.zab.identity.HistoryEnd;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a member reports about the voters' histories in each notification. Apache ZooKeeper members report nothing.
 *
 * @param present the end of the sender's current history
 * @param reported the latest history that each voter, including the recipient, is known to have had; see
 *     {@link ReportedHistories}
 */
public record HistoryReport(HistoryEnd present, SortedMap<Long, HistoryEnd> reported) {
    public HistoryReport {
        reported = Collections.unmodifiableSortedMap(new TreeMap<>(reported));
    }

    /** Returns whether the sender reports that it has less data than it once had. */
    public boolean isIncomplete(long sender) {
        return present.compareTo(reported.getOrDefault(sender, HistoryEnd.NONE)) < 0;
    }
}
