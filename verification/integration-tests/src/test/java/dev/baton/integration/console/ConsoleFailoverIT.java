package dev.baton.integration.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each member's console shows the right duration of a failover, or none. */
@ExtendWith({Browser.Needed.class, ServerLogs.class})
@Isolated("A member that gets no processor time does not see a failover.")
@Tag("extended")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ConsoleFailoverIT {
    private static final Pattern OUTAGE = Pattern.compile("Clients could not write for ([\\d.]+) (m?s)");
    private static final String UNKNOWN = "did not see";

    /** Members notice a failure at slightly different times, and the console rounds. */
    private static final double TOLERANCE_SECONDS = 1.1;

    private static ConsoleEnsemble ensemble;
    private static Browser browser;

    /** The start of the current test, in milliseconds since the Unix epoch. */
    private long begin;

    /**
     * The diagram of an event.
     *
     * @param lastStates the state in which each member's track ends, by server ID
     */
    private record Diagram(String caption, Map<?, ?> lastStates) {
        Optional<Double> seconds() {
            Matcher outage = OUTAGE.matcher(caption);
            return outage.find()
                    ? Optional.of(Double.parseDouble(outage.group(1))
                            / (outage.group(2).equals("ms") ? 1000 : 1))
                    : Optional.empty();
        }
    }

    @BeforeAll
    static void start() {
        ensemble = ConsoleEnsemble.start(ServerSettings::inOwnProcess);
        browser = new Browser(ensemble.url(1));
        browser.open("overview", "Events in the last");
    }

    @AfterAll
    static void stop() {
        browser.close();
        ensemble.close();
    }

    /** Waits until the ensemble has been healthy for a while. */
    private void begin() {
        browser.open("overview", "Healthy: tolerates one failure");
        // An event belongs to an outage that is up to five seconds away, so keep those of the last test apart.
        browser.run("const last = () => Date.parse(document.querySelector('td time').dateTime);"
                + "while (Date.now() - last() < 6000) await new Promise(next => setTimeout(next, 50))");
        begin = System.currentTimeMillis();
    }

    @AfterEach
    void restartDeadMembers() {
        for (int id = 1; id <= 3; id++) {
            if (!ensemble.members().member(id).alive()) {
                ensemble.members().restart(id);
            }
        }
    }

    @Test
    void aRestartedLeaderDoesNotShortenTheOutageOrDrawADeadMemberAsServing() {
        begin();
        int leader = ensemble.leader();
        int survivor = ensemble.follower();
        int dead = ConsoleEnsemble.third(leader, survivor);
        browser.at(ensemble.url(survivor)).open("overview", "Healthy");
        ensemble.members().kill(leader);
        ensemble.members().kill(dead);
        long killed = System.currentTimeMillis();
        browser.awaitText("Has no ");
        double shortest = secondsSince(killed);
        ensemble.members().restart(leader);
        double longest = secondsSince(begin);

        // The new leader sends its history with its first ping.
        List<Diagram> ofSurvivor = await().atMost(Duration.ofSeconds(60))
                .until(
                        () -> diagramsOf(survivor),
                        all -> all.stream().allMatch(one -> one.seconds().isPresent()));
        double outage = longestOf(ofSurvivor);
        assertThat(outage).isBetween(shortest - TOLERANCE_SECONDS, longest + TOLERANCE_SECONDS);
        List<Diagram> ofLeader = diagramsOf(leader);
        browser.run("document.querySelector('.failover').scrollIntoView()");
        browser.checkOnEachScreen("fail-over-unknown");
        assertThat(ofLeader).anyMatch(diagram -> diagram.caption().contains(UNKNOWN));
        assertRightOrNone(ofLeader, outage);
        for (List<Diagram> diagrams : List.of(ofSurvivor, ofLeader)) {
            assertThat(diagrams)
                    .allSatisfy(diagram -> assertThat(diagram.lastStates().get(Integer.toString(dead)))
                            .as(diagram.toString())
                            .isIn("lost", "unknown"));
        }
        assertThat(browser.run("return document.querySelector(arguments[0]).textContent", topologyOf(dead)))
                .asString()
                .containsAnyOf("missing", "unknown");

        ensemble.members().restart(dead);
        assertRightOrNone(diagramsOf(dead), outage);
    }

    @Test
    void aPausedLeaderDoesNotReportAnOutageAtTheTimeThatItResumes() {
        begin();
        int paused = ensemble.leader();
        ensemble.members().freeze(paused);
        ensemble.members().awaitServing();
        double longest = secondsSince(begin);
        int successor = ensemble.leader();
        browser.at(ensemble.url(successor)).open("overview", "Member " + paused + " is missing");
        ensemble.members().thaw(paused);
        awaitFollowing(paused);

        List<Diagram> ofOthers = new ArrayList<>(diagramsOf(successor));
        ofOthers.addAll(diagramsOf(ConsoleEnsemble.third(paused, successor)));
        double outage = longestOf(ofOthers);
        assertThat(outage).as("at least the leader timeout").isBetween(1.9, longest + TOLERANCE_SECONDS);
        assertRightOrNone(ofOthers, outage);
        List<Diagram> ofPaused = diagramsOf(paused);
        assertRightOrNone(ofPaused, outage);
        assertThat(ofPaused)
                .anyMatch(diagram -> diagram.caption().contains(UNKNOWN))
                .noneMatch(diagram -> diagram.lastStates().containsValue("lost"));
    }

    @Test
    void aPausedFollowerDoesNotInventAnOutage() {
        begin();
        int paused = ensemble.follower();
        int leader = ensemble.leader();
        ensemble.members().freeze(paused);
        await("the leader to drop the follower")
                .atMost(Duration.ofSeconds(60))
                .until(() -> ensemble.members().member(leader).monitored("zk_synced_followers"), "1"::equals);
        ensemble.members().thaw(paused);
        awaitFollowing(paused);

        for (int id = 1; id <= 3; id++) {
            assertThat(diagramsOf(id)).allMatch(diagram -> diagram.seconds().isEmpty());
        }
        assertThat(diagramsOf(leader)).anyMatch(diagram -> diagram.caption().contains("Writes were not interrupted."));
    }

    /**
     * Checks what member 1's console derives for second 100. Each change consists of a time in seconds, a member, its
     * state and, optionally, its leader. Member 3 leads from the start.
     *
     * @param unseen the seconds that member 1 did not see
     * @param track the states of member 2 in the diagram
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a leader hangs | 0-0 | 90 3 lost, 100 1 election, 100 2 election, 101 2 leading 2, 102 1 following 2 | 90-102 | following stalled election leading
            a follower dies | 0-0 | 100 2 lost | none | following lost
            no quorum is left | 0-0 | 50 2 lost, 100 3 lost, 100 1 election | 100-200 | lost
            a leader is only slow | 0-0 | 98 3 lost, 101 3 returned | 98-101 | following stalled following
            a new leader reports nothing | 0-0 | 100 3 lost, 100 1 election, 103 1 following 2 | 100-103 | following unknown leading
            two die and one returns | 0-0 | 62 3 lost, 62 1 election, 97 3 election, 100 3 leading 3, 100 1 following 3 | 62-100 | following unknown
            this member is cut off | 0-0 | 90 3 lost, 92 1 election, 100 1 following 3 | unknown | unknown
            this member restarts | 0-97 | 62 3 election, 97 1 election, 100 3 leading 3, 100 1 following 3 | unknown | unknown
            it has restarted earlier | 0-50 | 50 1 election, 51 1 following 3, 98 3 lost, 101 3 returned | 98-101 | following stalled following
            it is paused | 80-100 | 82 2 election, 100 3 lost, 100 1 election, 101 2 leading 2, 101 1 following 2 | unknown | unknown election leading
            it is slow during an election | 98-99 | 96 3 lost, 96 1 election, 96 2 election, 100 2 leading 2, 100 1 following 2 | 96-100 | following election unknown election leading
            """)
    void theChangesOfStateShowTheGapInWrites(String what, String unseen, String changes, String gap, String track) {
        assertThat(browser.run("""
                const {failOver} = await import('/console/states.js');
                const start = ['1 3 leading 3', '1 1 following 3', '1 2 following 3'];
                const all = [...start, ...arguments[0].split(', ')].map(one => one.split(' '));
                const ids = [1, 2, 3];
                const members = ids.map(id => ({id, changes: all.filter(one => +one[1] === id)
                    .map(([time, , state, leader]) => ({time: time * 1000, state, leader: +(leader ?? -1)}))}));
                const [from, to] = arguments[1].split('-').map(time => time * 1000);
                members[0].unseen = [{from, to}];
                const {gap, seen, tracks} = failOver({now: 200000, members}, {ids, voters: ids, self: 1}, 100000);
                const states = tracks[1].parts.map(part => part.state);
                return [gap ? `${gap.from / 1000}-${gap.to / 1000}` : seen === false ? 'unknown' : 'none', states.join(' ')];
                """, changes, unseen)).as(what).isEqualTo(List.of(gap, track));
    }

    private static String topologyOf(int member) {
        return ".topology [data-member='" + member + "']";
    }

    private static double secondsSince(long wallMillis) {
        return (System.currentTimeMillis() - wallMillis) / 1000.0;
    }

    /** A member that has just resumed still claims its old role, so this asks the leader. */
    private static void awaitFollowing(int member) {
        int other = member % 3 + 1;
        browser.at(ensemble.url(other)).open("overview", "Healthy: tolerates one failure");
        ensemble.members().awaitServing();
    }

    private static double longestOf(List<Diagram> diagrams) {
        return diagrams.stream()
                .flatMap(diagram -> diagram.seconds().stream())
                .max(Double::compare)
                .orElseThrow(() -> new AssertionError("No duration in " + diagrams));
    }

    private static void assertRightOrNone(List<Diagram> diagrams, double seconds) {
        for (Diagram diagram : diagrams) {
            diagram.seconds()
                    .ifPresent(shown ->
                            assertThat(shown).as(diagram.toString()).isCloseTo(seconds, within(TOLERANCE_SECONDS)));
        }
    }

    /** Opens each event of the current test in a member's console. */
    private List<Diagram> diagramsOf(int member) {
        browser.at(ensemble.url(member)).open("overview", "Events in the last");
        List<?> diagrams = (List<?>) browser.run("""
                const recent = [...document.querySelectorAll('a.opens')]
                    .filter(link => Date.parse(link.closest('tr').querySelector('time').dateTime) >= arguments[0]);
                const diagrams = [];
                for (const hash of recent.map(link => link.hash)) {
                  const last = document.querySelector('.failover');
                  location.hash = hash;
                  while ([last, null].includes(document.querySelector('.failover'))) {
                    await new Promise(next => setTimeout(next, 10));
                  }
                  const tracks = [...document.querySelectorAll('.failover [data-member]')];
                  diagrams.push([
                    document.querySelector('.failover figcaption').innerText,
                    Object.fromEntries(tracks.map(one => [one.dataset.member, one.lastElementChild?.className ?? ''])),
                  ]);
                }
                return diagrams;
                """, begin);
        return diagrams.stream()
                .map(one -> (List<?>) one)
                .map(one -> new Diagram((String) one.get(0), (Map<?, ?>) one.get(1)))
                .toList();
    }
}
