package dev.baton.recipes.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronTest {
    /** The number of random expressions to check. {@code -Dbaton.full=true} raises it to 300. */
    private static final int EXPRESSIONS = Boolean.getBoolean("baton.full") ? 300 : 75;

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final ZoneId UTC = ZoneId.of("UTC");

    private static String next(String cron, String after, ZoneId zone) {
        long millis = JobSpec.of("job", cron, zone)
                .nextAfter(LocalDateTime.parse(after).atZone(zone).toInstant().toEpochMilli());
        return millis == Long.MAX_VALUE
                ? "never"
                : Instant.ofEpochMilli(millis).atZone(zone).toLocalDateTime().toString();
    }

    @ParameterizedTest
    @CsvSource({
        "'* * * * *',             2026-03-01T10:15:30, 2026-03-01T10:16",
        "'0 3 * * *',             2026-03-01T03:00,    2026-03-02T03:00",
        "'0 3 * * *',             2026-03-01T02:59:59, 2026-03-01T03:00",
        "'*/15 * * * * *',        2026-03-01T10:15:30, 2026-03-01T10:15:45",
        "'30 59 23 31 12 ?',      2026-03-01T00:00,    2026-12-31T23:59:30",
        "'0 0 29 2 *',            2026-03-01T00:00,    2028-02-29T00:00",
        "'0 12 * * MON-FRI',      2026-03-06T12:00,    2026-03-09T12:00",
        "'0 12 * * MON-SUN',      2026-03-07T12:00,    2026-03-08T12:00",
        "'0 12 * * SAT-MON',      2026-03-09T12:00,    2026-03-14T12:00",
        "'0 12 * * 7',            2026-03-06T12:00,    2026-03-08T12:00",
        "'0 12 * * sun',          2026-03-06T12:00,    2026-03-08T12:00",
        "'0 9-17/4,22 * * *',     2026-03-01T09:00,    2026-03-01T13:00",
        "'0 9-17/4,22 * * *',     2026-03-01T17:00,    2026-03-01T22:00",
        "'5/20 * * * *',          2026-03-01T10:45,    2026-03-01T11:05",
        "'0 0 31 JAN,APR *',      2026-02-01T00:00,    2027-01-31T00:00",
        "'0 0 13 * FRI',          2026-03-14T00:00,    2026-11-13T00:00",
        "'0 0 29 2 MON',          2026-03-01T00:00,    2044-02-29T00:00",
        "'0 0 1 */12 *',          2026-03-01T00:00,    2027-01-01T00:00",
        "'0 */24 * * *',          2026-03-01T00:00,    2026-03-02T00:00",
        "'*/60 * * * *',          2026-03-01T00:00,    2026-03-01T01:00",
    })
    void findsTheNextTime(String cron, String after, String expected) {
        assertThat(next(cron, after, UTC)).isEqualTo(expected);
    }

    /** In Berlin, clocks go from 02:00 to 03:00 on 2026-03-29, and from 03:00 to 02:00 on 2026-10-25. */
    @ParameterizedTest
    @CsvSource({
        "'30 2 * * *',  2026-03-28T12:00, 2026-03-29T03:00",
        "'30 2 * * *',  2026-03-29T03:00, 2026-03-30T02:30",
        "'30 3 * * *',  2026-03-28T12:00, 2026-03-29T03:30",
        "'30 1 * * *',  2026-03-28T12:00, 2026-03-29T01:30",
    })
    void aTimeThatDoesNotExistMovesToTheEndOfTheGap(String cron, String after, String expected) {
        assertThat(next(cron, after, BERLIN)).isEqualTo(expected);
    }

    @Test
    void aTimeThatExistsTwiceCountsOnce() {
        List<Instant> times = new ArrayList<>();
        JobSpec nightly = JobSpec.of("job", "30 2 * * *", BERLIN);
        long time = Instant.parse("2026-10-24T12:00:00Z").toEpochMilli();
        for (int i = 0; i < 2; i++) {
            time = nightly.nextAfter(time);
            times.add(Instant.ofEpochMilli(time));
        }
        assertThat(times).containsExactly(Instant.parse("2026-10-25T00:30:00Z"), Instant.parse("2026-10-26T01:30:00Z"));
    }

    /**
     * A search for the next scheduled time that starts within the hour repeated at the end of daylight saving time must
     * skip the times in that hour.
     */
    @Test
    void aSearchThatBeginsInTheRepeatedHourSkipsItsTimes() {
        long secondTwoOClock = Instant.parse("2026-10-25T01:00:00Z").toEpochMilli();
        assertThat(Instant.ofEpochMilli(JobSpec.of("job", "30 2 * * *", BERLIN).nextAfter(secondTwoOClock)))
                .isEqualTo("2026-10-26T01:30:00Z");
    }

    /** A job that runs every half hour keeps its interval across both daylight saving transitions. */
    @ParameterizedTest
    @ValueSource(strings = {"2026-03-28T22:00:00Z", "2026-10-24T22:00:00Z"})
    void withAllHoursTheIntervalStaysTheSame(String from) {
        JobSpec often = JobSpec.of("job", "*/30 * * * *", BERLIN);
        long time = Instant.parse(from).toEpochMilli();
        for (int i = 0; i < 20; i++) {
            long next = often.nextAfter(time);
            assertThat(next - time).isEqualTo(1_800_000);
            time = next;
        }
    }

    /** Compares the result with a brute-force search through every second. */
    @Test
    void findsTheSameTimesAsASearch() {
        Random random = new Random(7);
        for (int round = 0; round < EXPRESSIONS; round++) {
            int second = random.nextInt(60);
            int step = 1 + random.nextInt(20);
            String cron = second + " */" + step + " " + random.nextInt(4) + "-" + (4 + random.nextInt(20)) + " * * *";
            long from = 1_770_000_000_000L + random.nextInt(1_000_000_000);
            JobSpec parsed = JobSpec.of("job", cron, UTC);
            long found = parsed.nextAfter(from);
            long searched = (from / 1000 + 1) * 1000;
            while (!matches(cron, searched)) {
                searched += 1000;
            }
            assertThat(found).as("%s after %d", cron, from).isEqualTo(searched);
        }
    }

    private static boolean matches(String cron, long millis) {
        String[] fields = cron.split(" ");
        LocalDateTime time = LocalDateTime.ofInstant(Instant.ofEpochMilli(millis), UTC);
        String[] hours = fields[2].split("-");
        return time.getSecond() == Integer.parseInt(fields[0])
                && time.getMinute() % Integer.parseInt(fields[1].substring(2)) == 0
                && time.getHour() >= Integer.parseInt(hours[0])
                && time.getHour() <= Integer.parseInt(hours[1]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "* * * *",
                "* * * * * * *",
                "60 * * * *",
                "* 24 * * *",
                "* * 0 * *",
                "* * * 13 *",
                "* * * * 8",
                "5-1 * * * *",
                "*/0 * * * *",
                "*/90 * * * * *",
                "*/90 * * * *",
                "*/61 * * * *",
                "0 */25 * * *",
                "0 0 */31 * *",
                "0 0 1 */13 *",
                "0 0 * * */8",
                "0 9-17/12 * * *",
                "50/20 * * * *",
                "0 0 * * 1-8",
                "x * * * *",
                "1,,2 * * * *",
                "* * L * *"
            })
    void rejectsInvalidExpressions(String cron) {
        assertThatThrownBy(() -> JobSpec.of("job", cron, UTC)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 0 0 31 2 ?", "0 0 31 APR,JUN *"})
    void aDateThatNeverComesHasNoNextTime(String cron) {
        assertThat(JobSpec.of("job", cron, BERLIN).nextAfter(0)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aHugeNumberIsReportedWithTheRange() {
        assertThatThrownBy(() -> JobSpec.of("job", "99999 * * * *", UTC)).hasMessageContaining("between 0 and 59");
    }

    @Test
    void aFunctionWithoutANextTimeNeverRuns() {
        assertThat(JobSpec.of("job", time -> null, "times", UTC).nextAfter(0)).isEqualTo(Long.MAX_VALUE);
    }
}
