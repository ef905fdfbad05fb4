package dev.baton.server.zab.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.TestConfigs;
import dev.baton.server.zab.identity.HistoryEnd;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Runs a script with one member's election, and compares the outputs with the script. A line is an input, and begins
 * with the time in milliseconds. The indented lines after it are all outputs that follow from it:
 *
 * <pre>
 *   0 start 0x100000005 e1
 *       to 2: LOOKING 1(0x100000005 e1)/r1
 *   10 from 2: LOOKING 2(0x100000003 e1)/r1
 *   210 deadline
 *       decides LEADING 1
 * </pre>
 */
final class ElectionTranscript {
    private static final long MILLI = 1_000_000;

    private final StringBuilder actual = new StringBuilder();
    private final Election election;
    private final boolean amongBaton;
    private ElectionResult seen;

    private ElectionTranscript(long self, EnsembleConfig config, boolean amongBaton) {
        election = new Election(self, config, ElectionSettings.DEFAULTS, (to, n) -> effect("to " + to + ": " + n));
        this.amongBaton = amongBaton;
    }

    /** Runs {@code script} as member {@code self} among the voters 1 to {@code voters}, which run Apache ZooKeeper. */
    static void play(long self, int voters, String script) {
        play(self, voters, false, script);
    }

    /** Like {@link #play}, but the other members run Baton. */
    static void playAmongBaton(long self, int voters, String script) {
        play(self, voters, true, script);
    }

    private static void play(long self, int voters, boolean amongBaton, String script) {
        EnsembleConfig config = TestConfigs.of(voters, (int) Math.max(0, self - voters));
        ElectionTranscript transcript = new ElectionTranscript(self, config, amongBaton);
        script.lines().filter(line -> !line.startsWith(" ")).forEach(transcript::input);
        assertThat(transcript.actual.toString()).isEqualTo(script);
    }

    private void input(String line) {
        actual.append(line).append('\n');
        String[] words = line.split("[ :]+");
        long now = Long.parseLong(words[0]) * MILLI;
        switch (words[1]) {
            case "start" -> {
                seen = null;
                election.start(now, new HistoryEnd(epoch(words[3]), hex(words[2])));
            }
            case "doubt" -> {
                seen = null;
                election.startWithoutVote(now, new HistoryEnd(epoch(words[3]), hex(words[2])));
            }
            case "silent" -> election.markSilent(Long.parseLong(words[2]));
            case "from" -> {
                Notification vote = notification(Arrays.copyOfRange(words, 3, words.length));
                HistoryReport marks = new HistoryReport(HistoryEnd.NONE, new TreeMap<>());
                election.onNotification(now, Long.parseLong(words[2]), amongBaton ? vote.with(marks) : vote);
            }
            case "deadline" -> election.onDeadline(now);
            case "reach" -> election.onReachable(Long.parseLong(words[2]));
            case "passOver" -> election.passOver(new TreeSet<>(List.of(Long.parseLong(words[2]))));
            case "lose" -> election.onUnreachable(now, Long.parseLong(words[2]));
            case "established" -> election.established(epoch(words[2]));
            default -> throw new IllegalArgumentException(line);
        }
        ElectionResult result = election.result();
        if (result != null && !result.equals(seen)) {
            seen = result;
            effect("decides " + result.role() + " " + result.leader());
        }
    }

    private void effect(String text) {
        actual.append("    ").append(text).append('\n');
    }

    /** Parses a notification, for example {@code LOOKING 2(0x100000003 e1)/r1} or {@code LOOKING none/r1}. */
    private static Notification notification(String[] words) {
        String text = String.join(" ", words);
        PeerState state = PeerState.valueOf(words[0].toUpperCase(Locale.ROOT));
        long round = Long.parseLong(text.substring(text.indexOf("/r") + 2));
        if (text.contains("none")) {
            return new Notification(state, Vote.ofNonVoter(round), "");
        }
        String[] fields =
                text.substring(words[0].length() + 1, text.indexOf("/r")).split("[( )]");
        return new Notification(
                state, new Vote(Long.parseLong(fields[0]), hex(fields[1]), round, epoch(fields[2])), "");
    }

    private static long hex(String word) {
        return Long.parseLong(word.substring(2), 16);
    }

    private static long epoch(String word) {
        return Long.parseLong(word.substring(1));
    }
}
