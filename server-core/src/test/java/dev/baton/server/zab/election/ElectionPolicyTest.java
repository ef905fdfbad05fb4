package dev.baton.server.zab.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.quorum.JointQuorum;
import dev.baton.server.quorum.MajorityQuorum;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.election.ElectionSettings.EmptyStart;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the votes of a quorum may elect a leader. Each digit in the table is a server ID. */
class ElectionPolicyTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # lists   | support | lost | unheard | data      | empty start | forced | waits for
            123       | 12      |      |         | candidate | QUORUM      | false  |
            123       | 1       |      | 23      | candidate | QUORUM      | false  |
            123       | 12      |      | 3       | candidate | QUORUM      | false  | UNHEARD [3]
            # A voter that has lost data counts only if all voters agree.
            123       | 12      | 2    |         | candidate | QUORUM      | false  | LOST_DATA [3]
            123       | 12      | 2    | 3       | candidate | QUORUM      | false  | LOST_DATA [3]
            123       | 12      | 3    |         | candidate | QUORUM      | false  |
            123       | 123     | 23   |         | candidate | QUORUM      | false  |
            12345     | 1234    | 4    |         | candidate | QUORUM      | false  |
            12345     | 1234    | 34   |         | candidate | QUORUM      | false  | LOST_DATA [5]
            123       | 12      | 2    |         | candidate | QUORUM      | true   |
            # An empty candidate starts a new ensemble.
            123       | 12      |      |         | nowhere   | QUORUM      | false  |
            123       | 12      |      |         | elsewhere | QUORUM      | false  | DATA_ELSEWHERE [3]
            123       | 123     |      |         | elsewhere | QUORUM      | false  |
            123       | 12      |      |         | nowhere   | ALL_VOTERS  | false  | NEW_ENSEMBLE [3]
            123       | 123     |      |         | nowhere   | ALL_VOTERS  | false  |
            123       | 12      |      |         | candidate | ALL_VOTERS  | false  |
            123       | 123     |      |         | nowhere   | NEVER       | false  | MUST_NOT_BEGIN_EMPTY []
            123       | 12      |      |         | candidate | NEVER       | false  |
            123       | 12      |      |         | nowhere   | NEVER       | true   |
            # A membership change needs a quorum of both lists, which forcing does not change.
            123 345   | 134     |      |         | candidate | QUORUM      | false  |
            123 345   | 12      |      |         | candidate | QUORUM      | false  | OTHER_LIST [3, 4, 5]
            123 345   | 45      |      |         | candidate | QUORUM      | true   | OTHER_LIST [1, 2, 3]
            123 345   | 14      |      |         | candidate | QUORUM      | false  |
            123 345   | 134     | 4    |         | candidate | QUORUM      | false  | LOST_DATA [2, 5]
            """)
    void aQuorumWaitsOnlyIfItMayLackData(
            String lists,
            String supporters,
            @Nullable String lost,
            @Nullable String unheard,
            String data,
            EmptyStart emptyStart,
            boolean forced,
            @Nullable String expected) {
        ElectionPolicy.Tally tally = new ElectionPolicy.Tally(
                quorumOf(lists.split(" ", -1)),
                ids(supporters),
                ids(lost),
                ids(unheard),
                data.equals("candidate"),
                !data.equals("nowhere"),
                forced);

        WaitReason reason = ElectionPolicy.waitReason(tally, emptyStart);

        assertThat(reason == null ? null : reason.cause() + " " + reason.awaited())
                .isEqualTo(expected);
    }

    private static QuorumVerifier quorumOf(String[] lists) {
        QuorumVerifier active = new MajorityQuorum(ids(lists[0]));
        return lists.length == 1 ? active : new JointQuorum(active, new MajorityQuorum(ids(lists[1])));
    }

    private static SortedSet<Long> ids(@Nullable String digits) {
        SortedSet<Long> ids = new TreeSet<>();
        if (digits != null) {
            digits.chars().forEach(digit -> ids.add((long) (digit - '0')));
        }
        return ids;
    }
}
