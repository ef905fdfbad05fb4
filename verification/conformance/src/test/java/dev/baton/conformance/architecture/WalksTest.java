package dev.baton.conformance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a write and an election really use the classes that ARCHITECTURE.md names for them. */
class WalksTest {
    private static Walks walks;

    @BeforeAll
    static void runWalks(@TempDir Path folder) throws Exception {
        walks = Walks.run(WalksTest.class.getClassLoader(), folder);
    }

    @Test
    void aWriteUsesTheNamedClasses() throws IOException {
        assertUsed("## A write through a follower", walks.classesOfWrite());
    }

    @Test
    void anElectionUsesTheNamedClasses() throws IOException {
        assertUsed("## An election", walks.classesOfElection());
    }

    @Test
    void aWalkRecordsOnlyItsOwnClasses() {
        assertThat(walks.classesOfWrite()).doesNotContain("SyncPlan", "Recovery");
        assertThat(walks.classesOfElection()).doesNotContain("SetDataTxn", "Recovery");
    }

    @Test
    void formsAreTheObjectsWithTheData() {
        assertThat(walks.formsAtFollower())
                .contains("SetData.Request", "QueuedRequest", "SetDataTxn")
                .doesNotContain("TxnHeader");
        assertThat(walks.formsAtLeader()).contains("SetDataTxn").doesNotContain("QueuedRequest");
    }

    /** Writes the report about this checkout, or about the built checkout that {@code baton.checkout} names. */
    @Test
    void theSizeOfTheServerIsMeasured(@TempDir Path folder) throws Exception {
        String other = System.getProperty("baton.checkout");
        String report = other == null
                ? SizeReport.of(Repository.ROOT, walks)
                : reportAbout(Repository.ROOT.resolve(other), folder);
        Files.writeString(Path.of("target/server-size.md"), report);
        if (other != null) {
            System.out.println(report);
        }
    }

    private static String reportAbout(Path checkout, Path folder) throws Exception {
        Path jar = checkout.resolve("reference-server/target/baton-server.jar");
        assertThat(jar).as("the server of a built checkout").exists();
        try (URLClassLoader product =
                new URLClassLoader(new URL[] {jar.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
            return SizeReport.of(checkout, Walks.run(product, folder));
        }
    }

    private static void assertUsed(String heading, Set<String> used) throws IOException {
        assertThat(NamesTest.classesIn(heading))
                .as("classes below '%s' in ARCHITECTURE.md", heading)
                .isNotEmpty()
                .allMatch(used::contains, "a member runs code of this class");
    }
}
