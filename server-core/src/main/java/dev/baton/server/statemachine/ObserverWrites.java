package dev.baton.server.statemachine;

import dev.baton.server.txn.TxnHeader;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the bytes of the writes that a follower has forwarded from its observers to the leader, until their
 * transactions arrive. The follower limits them because the leader disconnects a learner that sends too much.
 */
final class ObserverWrites {
    /**
     * The fields that match a forwarded request to its transaction. They are not unique for requests from Apache
     * ZooKeeper observers.
     */
    private record Id(long sessionId, int cxid) {}

    private record Write(Id id, int bytes) {}

    private final ArrayDeque<Write> queue = new ArrayDeque<>();

    /**
     * The number of queued writes with each ID. It avoids searching the queue for most transactions, which come from
     * other members.
     */
    private final Map<Id, Integer> counts = new HashMap<>();

    private long bytes;

    long bytes() {
        return bytes;
    }

    int count() {
        return queue.size();
    }

    void add(long sessionId, int cxid, int sizeBytes) {
        Id id = new Id(sessionId, cxid);
        queue.add(new Write(id, sizeBytes));
        counts.merge(id, 1, Integer::sum);
        bytes += sizeBytes;
    }

    /**
     * Removes the forwarded write that became this transaction. Also removes all earlier writes, since the leader must
     * have skipped them.
     */
    void applied(TxnHeader txn) {
        if (queue.isEmpty()) {
            return;
        }
        Id id = new Id(txn.clientId(), txn.cxid());
        boolean more = counts.containsKey(id);
        while (more) {
            Write first = queue.remove();
            counts.computeIfPresent(first.id(), (key, count) -> count == 1 ? null : count - 1);
            bytes -= first.bytes();
            more = !first.id().equals(id);
        }
    }

    void clear() {
        queue.clear();
        counts.clear();
        bytes = 0;
    }
}
