package dev.baton.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.baton.testing.EmbeddedBaton;
import dev.baton.testing.containers.NeedsContainers;
import dev.baton.testing.containers.TestImages;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

/**
 * Releases the next version into an empty file repository with {@code .ci/release}, and uses it as a new user would.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "not run: .ci/release needs Linux tools")
class ReleaseIT {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String ADDRESS = "https://example.org/owner/baton";
    private static final String GPG = "gpg --batch --pinentry-mode loopback --passphrase secret --s2k-count 65536 ";

    @TempDir
    private static Path folder;

    private static Workspace workspace;
    private static Path release;
    private static UserProjects projects;

    /** The next release, which is the first section of the changelog. */
    private static String version;

    @BeforeAll
    static void stage() throws Exception {
        version = find(Files.readString(ROOT.resolve("CHANGELOG.md")), "(?m)^## (\\S+)")
                .get(0);
        release = folder.resolve("release");
        projects = new UserProjects(ROOT, version);
        workspace = new Workspace(folder, release.resolve("repository"));
        assumeInstalled("gpg");

        workspace.set("GNUPGHOME", folder.resolve("keys").toString());
        String makeKey = """
                mkdir -m 700 keys
                trap 'gpgconf --kill all' EXIT
                %1$s --quick-generate-key 'Test <test@example.org>' ed25519 sign never
                %1$s --armor --output private.asc --export-secret-keys
                %1$s --output public.gpg --export
                """;
        workspace.run(folder, makeKey.formatted(GPG)).success();
        workspace.set("MAVEN_GPG_KEY", Files.readString(folder.resolve("private.asc")));
        workspace.set("MAVEN_GPG_PASSPHRASE", "secret");
        workspace.set("BATON_RELEASE_DIR", release.toString());
        script("stage v" + version + " -Dbaton.repository.url=" + ADDRESS).success();
    }

    @AfterAll
    static void removeLinks() throws IOException {
        if (workspace != null) {
            workspace.close();
        }
    }

    @Test
    void theRepositoryHasTheArtifactsOfTheBomAndThePrograms() throws IOException {
        List<String> expected = new ArrayList<>(find(Files.readString(file("baton-bom", ".pom")), ">(baton-[\\w-]+)<"));
        expected.addAll(List.of("baton-cli", "baton-quickstart"));
        assertThat(artifacts()).hasSizeGreaterThan(10).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(files(".jar")).noneMatch(jar -> jar.toString().endsWith("-tests.jar"));
        assertThat(find(Files.readString(file("baton-bom", ".pom")), "<groupId>(.*)</groupId>"))
                .containsOnly("dev.baton");
    }

    @Test
    void eachPomIsComplete() throws IOException {
        for (String artifact : artifacts()) {
            assertThat(file(artifact, ".pom"))
                    .content()
                    .contains("<name>Baton", "<description>", "<name>Apache-2.0</name>", "<tag>v" + version + "</tag>")
                    .containsPattern("</description>\\s*<url>" + Pattern.quote(ADDRESS) + "</url>")
                    .contains("<connection>scm:git:" + ADDRESS + ".git</connection>")
                    .containsPattern("<developer>\\s*<id>baton</id>\\s*<name>The Baton project</name>")
                    .doesNotContain("<parent>", "SNAPSHOT", "${", "<scope>test</scope>", "<repositories>");
        }
    }

    @Test
    void noPomNamesAnUnpublishedArtifact() throws IOException {
        for (String artifact : artifacts()) {
            assertThat(find(Files.readString(file(artifact, ".pom")), "<artifactId>(baton-.*)<"))
                    .isSubsetOf(artifacts());
        }
    }

    /** The POMs declare older versions of some libraries, which must not get into the programs. */
    @ParameterizedTest
    @ValueSource(strings = {"baton-cli", "baton-server"})
    void aProgramHasTheTestedVersions(String artifact) throws Exception {
        JsonNode sbom =
                new ObjectMapper().readTree(file(artifact, "-cyclonedx.json").toFile());
        for (Class<?> library : List.of(Logger.class, NullMarked.class, JsonFactory.class)) {
            Path tested = jarOf(library).getParent();
            assertThat(sbom.findValuesAsText("purl"))
                    .anyMatch(
                            purl -> purl.contains("/" + tested.getParent().getFileName() + "@" + tested.getFileName()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"baton-client", "baton-testing"})
    void aBundledNettyIsVisibleToScannersButNotToTheApplication(String artifact) throws IOException {
        assertThat(entries(file(artifact, ".jar")))
                .contains(
                        "META-INF/maven/io.netty/in-" + artifact + "/netty-handler/pom.properties",
                        "META-INF/THIRD-PARTY")
                // Even a failed attempt to load epoll makes the JVM warn.
                .noneMatch(name -> name.contains("/epoll/"))
                .noneMatch(name ->
                        name.matches("(io|org)/.*|META-INF/(native/.*|io\\.netty.*|services/(?!dev\\.baton).+)"));
        try (ZipFile zip = new ZipFile(file(artifact, ".jar").toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                // Classes are included, because substitutions for native images name their targets in strings.
                if (entry.getName().matches("META-INF/native-image/.*|.*Substitution.*")) {
                    assertThat(new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1))
                            .as(entry.getName())
                            .doesNotContainPattern("(?<!shaded[./])io[./]netty");
                }
            }
        }
    }

    @Test
    void eachJarHasSourcesAndEachPublicPackageHasJavadoc() throws IOException {
        List<String> pages = new ArrayList<>();
        for (String artifact : artifacts()) {
            if (!artifact.equals("baton-bom")) {
                assertThat(entries(file(artifact, ".jar"))).as(artifact).contains("META-INF/LICENSE");
                assertThat(entries(file(artifact, "-sources.jar"))).anyMatch(name -> name.endsWith(".java"));
                assertThat(entries(file(artifact, "-javadoc.jar"))).as(artifact).contains("index.html");
                pages.addAll(entries(file(artifact, "-javadoc.jar")));
            }
        }
        assertThat(entries(file("baton-testing", "-sources.jar")))
                .contains("dev/baton/testing/BatonTest.java", "dev/baton/server/BatonServer.java");
        for (String name : PublicPackagesTest.promised()) {
            assertThat(pages).contains(name.replace('.', '/') + "/package-summary.html");
        }
        assertThat(pages).noneMatch(page -> page.contains("/internal/"));
    }

    @Test
    void eachFileHasAValidSignature() throws Exception {
        String verify = "gpg --batch --no-autostart --no-default-keyring --keyring ./public.gpg --verify ";
        List<Path> files = files(".jar", ".pom", ".json");
        assertThat(files).hasSizeGreaterThan(40);
        for (Path file : files) {
            assertThat(workspace
                            .run(folder, verify + "'%1$s.asc' '%1$s'".formatted(file))
                            .success())
                    .contains("test@example.org");
        }
        workspace
                .run(folder, verify + "'%s.asc' '%s'".formatted(files.get(0), files.get(1)))
                .failure();
    }

    @Test
    void thirdPartyListsEachBundledLibraryAndIsInEachRunnableJar() throws IOException {
        String thirdParty = Files.readString(ROOT.resolve("THIRD-PARTY"));
        List<String> bundled = new ArrayList<>();
        for (String artifact : List.of("baton-cli", "baton-server", "baton-quickstart")) {
            JsonNode sbom = new ObjectMapper()
                    .readTree(file(artifact, "-cyclonedx.json").toFile());
            assertThat(sbom.at("/metadata/component/version").asText()).isEqualTo(version);
            for (JsonNode library : sbom.get("components")) {
                bundled.add(library.get("group").asText() + ":"
                        + library.get("name").asText());
            }
        }
        bundled.removeIf(library -> library.startsWith("dev.baton:"));
        assertThat(find(thirdParty, "(?m)^  ([\\w.-]+:[\\w.-]+)$")).isNotEmpty().hasSameElementsAs(bundled);

        for (Path jar : List.of(asset("baton.jar"), asset("baton-server.jar"), file("baton-quickstart", "-all.jar"))) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                assertThat(zip.getInputStream(zip.getEntry("META-INF/THIRD-PARTY")))
                        .hasBinaryContent(thirdParty.getBytes(UTF_8));
                // The SBOM omits a library that a test dependency has brought into the jar.
                assertThat(zip.stream().map(entry -> entry.getName())).noneMatch(name -> name.contains("tcnative_"));
            }
        }
    }

    /** A script stands in for Docker here. The tests with containers build the Dockerfile itself. */
    @Test
    void theAssetsHaveChecksums() throws Exception {
        workspace.addProgram("docker", """
                for argument; do case $argument in type=oci,dest=*) echo "$@" >"${argument#*dest=}" ;; esac; done
                test -f "$argument/reference-server/target/baton-server.jar" -a -f "$argument/tools/cli/target/baton.jar"
                """);
        script("image v" + version).success();
        Files.delete(folder.resolve("bin/docker"));
        assertThat(asset("baton-" + version + "-image.tar")).content().contains("--platform linux/amd64,linux/arm64");

        String checked = workspace
                .run(asset(""), "LC_ALL=C sha256sum --check SHA256SUMS")
                .success();
        assertThat(find(checked.replace(version, "V"), "(?m)^(.*): OK$"))
                .containsExactlyInAnyOrder(
                        "baton-V.tar.gz",
                        "baton-V-image.tar",
                        "baton-V-chart.tgz",
                        "baton.jar",
                        "baton-server.jar",
                        "baton-cli-V-cyclonedx.json",
                        "baton-server-V-cyclonedx.json",
                        "THIRD-PARTY");
        assertThat(Files.readString(ROOT.resolve("CHANGELOG.md")))
                .contains("## " + version + "\n" + Files.readString(release.resolve("notes.md")));
    }

    @Test
    void theArchiveHasTheLicensesAndTheVersion() throws Exception {
        Path unpacked = folder.resolve("archive");
        workspace
                .run(unpacked, "tar --strip-components 1 -xzf '" + asset("baton-" + version + ".tar.gz") + "'")
                .success();
        for (String name : List.of("LICENSE", "THIRD-PARTY", "CHANGELOG.md")) {
            assertThat(unpacked.resolve(name)).hasSameBinaryContentAs(ROOT.resolve(name));
        }
        assertThat(unpacked.resolve("helm/baton/Chart.yaml"))
                .content()
                .contains("\nversion: " + version + "\n", "\nappVersion: " + version + "\n");
        workspace
                .run(
                        unpacked,
                        "tar -xzf '" + asset("baton-" + version + "-chart.tgz") + "' && diff -r baton helm/baton")
                .success();
        assertThat(workspace
                        .run(unpacked, "java -jar lib/baton-server.jar --version")
                        .success())
                .contains(version)
                .doesNotContain("SNAPSHOT");
    }

    @Test
    void mavenBuildsTheExamples() throws Exception {
        Path project = folder.resolve("maven");
        int examples = projects.createForMaven(project);
        assertThat(project.resolve("first-lock/pom.xml")).content().doesNotContain("SNAPSHOT");
        workspace.set("TESTCONTAINERS_RYUK_DISABLED", "true"); // avoids minutes of trying to pull an image
        // Fail image pulls quickly: when this test itself runs inside a container, Testcontainers needs another image.
        workspace.set("TESTCONTAINERS_PULL_TIMEOUT", "1");

        var data = Files.createDirectory(folder.resolve("zookeeper")).toFile();
        ServerCnxnFactory apache = ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", 0), 0);
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            apache.startup(new ZooKeeperServer(data, data, 2000));
            String command = "mvn test -Dembedded=" + server.connectString()
                    + " -Dzookeeper=127.0.0.1:" + apache.getLocalPort()
                    + " -DforkCount=0" // Run the tests in Maven's process, which saves two JVM starts.
                    + " -Dbaton.test.baseImage=no-such-image:1"; // Keeps any container from starting.
            assertThat(workspace.run(project, command).success())
                    .contains("Tests run: 3, Failures: 0, Errors: 0, Skipped: 0")
                    .contains("Tests run: " + (examples + 2) + ", Failures: 0, Errors: 0, Skipped: 2");
        } finally {
            apache.shutdown();
        }
        assertThat(project.resolve("write-tests/target/surefire-reports/TEST-SkippedTest.xml"))
                .content()
                .containsPattern("(?s)(<skipped message=\"no container can start: .*){2}");
        assertThat(workspace.localRepository().resolve("dev/baton/baton-recipes/" + version + "/_remote.repositories"))
                .content()
                .contains(".jar>baton-release");
    }

    @Test
    void gradleBuildsTheExample() throws Exception {
        Path project = folder.resolve("gradle");
        projects.createForGradle(project, release.resolve("repository"));
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            assertThat(gradle(project, "run --args=" + server.connectString()))
                    .containsPattern("I hold the lock\\. My fencing token is [1-9]");
        }
    }

    @ParameterizedTest
    @EnumSource(names = "SERVER_AND_TESTCONTAINERS", mode = EXCLUDE)
    void aMavenBuildAddsBatonInAnyPosition(Neighbor neighbor) throws Exception {
        for (boolean batonFirst : List.of(true, false)) {
            Path project = folder.resolve("maven-" + neighbor + "-" + batonFirst);
            neighbor.createForMaven(project, version, batonFirst);
            workspace.run(project, "mvn test").success();
            assertAllRan(neighbor, project.resolve("target/surefire-reports"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = "SERVER_AND_TESTCONTAINERS", mode = EXCLUDE)
    void aGradleBuildAddsBatonAndKeepsItsVersions(Neighbor neighbor) throws Exception {
        Path project = folder.resolve("gradle-" + neighbor);
        neighbor.createForGradle(project, version, release.resolve("repository"));
        assertThat(gradle(project, "test movedLibraries")).doesNotContain("moved: ");
        assertAllRan(neighbor, project.resolve("build/test-results/test"));
    }

    @Nested
    @NeedsContainers
    class WithContainers {
        @Test
        void aMavenBuildStartsServersInContainers() throws Exception {
            Path project = folder.resolve("containers");
            Neighbor.SERVER_AND_TESTCONTAINERS.createForMaven(project, version, false);
            String base = System.getProperty("baton.test.baseImage");
            workspace
                    .run(
                            project,
                            "mvn test -Dimage=" + TestImages.baton()
                                    + (base == null ? "" : " -Dbaton.test.baseImage=" + base))
                    .success();
            assertAllRan(Neighbor.SERVER_AND_TESTCONTAINERS, project.resolve("target/surefire-reports"));
        }
    }

    private static void assertAllRan(Neighbor neighbor, Path reports) {
        for (String test : neighbor.tests()) {
            assertThat(reports.resolve("TEST-shop." + test + ".xml"))
                    .content()
                    .containsPattern(" tests=\"[1-9]")
                    .contains(" skipped=\"0\"");
        }
    }

    @Test
    void aModuleUsesTheRecipesAndTheKitWithAndWithoutCaffeine() throws Exception {
        Path project = Files.createDirectory(folder.resolve("module"));
        Files.writeString(project.resolve("ModularShop.java"), Neighbor.resource("ModularShop.java"));
        Files.writeString(
                project.resolve("module-info.java"),
                "module shop { requires dev.baton.recipes; requires dev.baton.testing; requires dev.baton.server.core; }");
        String modules = Stream.concat(
                        Stream.of("wire", "client", "recipes", "server-core", "testing")
                                .map(name -> file("baton-" + name, ".jar")),
                        Stream.of(jarOf(Logger.class), jarOf(JsonFactory.class)))
                .map(Path::toString)
                .collect(Collectors.joining(":", "-p 'classes:", "'"));
        workspace.run(project, "javac -d classes " + modules + " *.java").success();
        Path caffeine = jarOf(Caffeine.class);
        String run = "java %s %s -m shop/shop.ModularShop";

        assertThat(workspace.run(project, run.formatted(modules, "")).success())
                .contains("add 'requires com.github.benmanes.caffeine'");
        assertThat(workspace
                        .run(project, run.formatted(modules, "-cp '" + caffeine + "'"))
                        .success())
                .contains("add 'requires com.github.benmanes.caffeine'");
        String required = ":'" + caffeine + "' --add-modules com.github.benmanes.caffeine";
        assertThat(workspace.run(project, run.formatted(modules + required, "")).success())
                .contains("cached: true");
    }

    @Test
    void theReadmeStartsTheDemonstrationWithoutACheckout() throws Exception {
        String command = "export JDK_JAVA_OPTIONS='" + Workspace.JVM_OPTIONS + "'\n" + projects.demonstration();
        assertThat(workspace.run(folder.resolve("demonstration"), command).success())
                .contains("sees the leader killed", "entries in the ledger   19 of 19");
    }

    /**
     * Breaks the API by renaming a blocking method that the client inherits from a non-public class. The build must
     * fail until the changelog mentions it.
     */
    @Test
    void aBreakFailsTheBuildUntilTheChangelogNamesIt() throws Exception {
        Path next = copyForNextRelease("next");
        try (Stream<Path> files = Files.list(next.resolve("client-core/src/main/java/dev/baton/client"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.writeString(file, Files.readString(file).replace("whoAmI(", "identities("));
            }
        }
        String entry = "- `BatonClient.whoAmI` is now `identities`.\n";
        String steps = "### Upgrade steps\n";
        String build = apiCheck("client-core");

        String elsewhere = entry + steps + "#### From 0.0.1\n" + entry + "## " + version + "\n" + steps + entry;
        Files.writeString(next.resolve("CHANGELOG.md"), "## 99.0.0\n" + elsewhere);
        assertThat(workspace.run(next, build).failure())
                .contains("These changes break users of the last release: `BatonClient.whoAmI`. ");

        Files.writeString(next.resolve("CHANGELOG.md"), "## 99.0.0\n" + steps + entry + "## " + version + "\n");
        workspace.run(next, build).success();
    }

    @Test
    void aNewPropertyOrStatusFieldIsNoBreakButARemovedMethodIs() throws Exception {
        Path next = copyForNextRelease("additions");
        Files.writeString(next.resolve("CHANGELOG.md"), "## 99.0.0\n\n## " + version + "\n");
        Path spring = next.resolve("spring-starter/boot/src/main/java/dev/baton/spring");
        Path recipes = next.resolve("recipes/src/main/java/dev/baton/recipes");
        edit(
                spring.resolve("job/BatonJobProperties.java"),
                "record BatonJobProperties(",
                "record BatonJobProperties(int added, ");
        edit(spring.resolve("autoconfigure/BatonProperties.java"), "record Backoff(", "record Backoff(int added, ");
        edit(recipes.resolve("queue/QueueStatus.java"), "record QueueStatus(", "record QueueStatus(int added, ");
        edit(recipes.resolve("queue/QueueStatus.java"), "new QueueStatus(", "new QueueStatus(0, ");
        workspace.run(next, apiCheck("spring-starter/boot")).success();

        edit(
                recipes.resolve("lock/Mutex.java"),
                "public Optional<LockParticipant> request",
                "Optional<LockParticipant> request");
        assertThat(workspace.run(next, apiCheck("recipes")).failure())
                .contains("These changes break users of the last release: `Mutex.requestRevocation`. ");
    }

    private static Path copyForNextRelease(String name) throws Exception {
        String copy = "cp -a release/source %1$s; find %1$s -name pom.xml -exec sed -i".formatted(name)
                + " '/<artifactId>baton-/ { n; s|>%s<|>99.0.0-SNAPSHOT<| }' {} +".formatted(version);
        workspace.run(folder, copy).success();
        return folder.resolve(name);
    }

    private static String apiCheck(String module) {
        return "mvn -T1 -pl " + module + " -am -Dmaven.test.skip -Dmaven.source.skip verify"
                + " -Djapicmp.skip=false -Dbaton.last.release=" + version;
    }

    private static void edit(Path file, String old, String replacement) throws IOException {
        String text = Files.readString(file);
        assertThat(text).contains(old);
        Files.writeString(file, text.replace(old, replacement));
    }

    @Test
    void aReleaseStopsUnlessTheApiIsComparedWithTheLastOne() throws Exception {
        Path next = folder.resolve("forgotten");
        workspace.run(next, "cp -a ../release/source/.ci .").success();
        Files.writeString(next.resolve("CHANGELOG.md"), "## 1.2.0\n\n## 1.1.0\n\n## 1.0.0\n");
        String stage = "BATON_RELEASE_DIR=target .ci/release stage v1.2.0";

        Files.writeString(next.resolve("pom.xml"), "<baton.last.release>1.0.0</baton.last.release>");
        assertThat(workspace.run(next, stage).failure())
                .contains("pom.xml needs <baton.last.release>1.1.0</baton.last.release>");

        Files.writeString(
                next.resolve("pom.xml"),
                "<baton.last.release>1.1.0</baton.last.release><japicmp.skip>true</japicmp.skip>");
        assertThat(workspace.run(next, stage).failure()).contains("Remove japicmp.skip from pom.xml");
    }

    @Test
    void theExtendedTierFailsInCiIfTheCloneLacksTheReleasedCommit() throws Exception {
        Path shallow = folder.resolve("shallow");
        workspace.run(shallow, "git init -q && cp -a ../release/source/.ci .").success();
        Files.writeString(shallow.resolve("pom.xml"), "<baton.released.commit>1234abcd</baton.released.commit>");

        assertThat(workspace.run(shallow, "CI=true .ci/build-released").failure())
                .contains("git fetch origin 1234abcd");
        assertThat(workspace.run(shallow, "CI= .ci/build-released").success()).contains("not run: japicmp");
    }

    @Test
    void aReleaseStopsWithoutAnAddressOrAFittingTag() throws Exception {
        String stage = "BATON_RELEASE_DIR='" + folder.resolve("stopped") + "' .ci/release stage ";
        assertThat(workspace
                        .run(ROOT, stage + "v" + version + " -Dbaton.repository.url=")
                        .failure())
                .contains("Set baton.repository.url in tools/release/pom.xml");
        assertThat(workspace.run(ROOT, stage + "v99.0.0").failure()).contains("The tag needs '## 99.0.0'");
        assertThat(workspace.run(ROOT, stage + "main").failure()).contains("'main' is not a release tag");
        assertThat(folder.resolve("stopped/repository")).doesNotExist();
    }

    /** A server in this process stands in for the Central Portal. */
    @Test
    void publishUploadsTheStagedFilesAndReportsTheVerdict() throws Exception {
        assumeInstalled("curl");
        AtomicReference<String> upload = new AtomicReference<>();
        AtomicReference<String> state = new AtomicReference<>("FAILED");
        HttpServer portal = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        portal.createContext("/api/v1/publisher/upload", exchange -> {
            upload.set(new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1));
            reply(exchange, "17");
        });
        portal.createContext(
                "/api/v1/publisher/status", exchange -> reply(exchange, "{\"deploymentState\":\"" + state + "\"}"));
        portal.start();
        workspace.set("CENTRAL_URL", "http://127.0.0.1:" + portal.getAddress().getPort());
        workspace.set("no_proxy", "127.0.0.1," + System.getenv().getOrDefault("no_proxy", ""));
        workspace.set("CENTRAL_USERNAME", "user");
        Path signature = file("baton-wire", "-sources.jar.asc");
        try {
            workspace.set("CENTRAL_PASSWORD", "wrong");
            assertThat(script("publish v" + version).failure()).contains("The upload failed");
            workspace.set("CENTRAL_PASSWORD", "token");
            assertThat(script("publish v" + version).failure()).contains("Maven Central refused the release");
            state.set("PUBLISHING");
            script("publish v" + version).success();

            Files.move(signature, folder.resolve("signature"));
            Workspace.Result incomplete = script("publish v" + version);
            Files.move(folder.resolve("signature"), signature);
            assertThat(incomplete.failure()).contains(signature.getFileName() + " is missing");
        } finally {
            portal.stop(0);
        }
        Path bundle = release.resolve("central.zip");
        assertThat(upload.get().contains(Files.readString(bundle, ISO_8859_1))).isTrue();
        assertThat(entries(bundle).stream().filter(name -> !name.endsWith("/")))
                .containsExactlyInAnyOrderElementsOf(files("").stream()
                        .map(file ->
                                release.resolve("repository").relativize(file).toString())
                        .toList());
    }

    private static void reply(HttpExchange exchange, String body) throws IOException {
        String token = "Bearer " + Base64.getEncoder().encodeToString("user:token".getBytes(UTF_8));
        try (exchange) {
            exchange.sendResponseHeaders(
                    token.equals(exchange.getRequestHeaders().getFirst("Authorization")) ? 200 : 401, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }

    private static Workspace.Result script(String arguments) throws Exception {
        return workspace.run(ROOT, ".ci/release " + arguments);
    }

    /** Runs Gradle, which must succeed, and returns what it printed. */
    private static String gradle(Path project, String arguments) throws Exception {
        assumeInstalled("gradle");
        String installed = workspace.run(folder, "gradle --version").output();
        assumeTrue(
                find(installed, "(?m)^Gradle (\\d+)").stream().anyMatch(major -> Integer.parseInt(major) >= 8),
                "not run: Gradle 8 or later is not installed");
        String command = "gradle --no-daemon '-Dorg.gradle.jvmargs=" + Workspace.JVM_OPTIONS + "' -q " + arguments;
        return workspace.run(project, command).success();
    }

    private static Path jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private static void assumeInstalled(String program) throws Exception {
        assumeTrue(
                workspace.run(folder, "command -v " + program).exitCode() == 0,
                "not run: " + program + " is not installed");
    }

    private static List<String> artifacts() throws IOException {
        try (Stream<Path> folders = Files.list(release.resolve("repository/dev/baton"))) {
            return folders.map(path -> path.getFileName().toString()).toList();
        }
    }

    private static Path file(String artifact, String ending) {
        return release.resolve(Path.of("repository/dev/baton", artifact, version, artifact + "-" + version + ending));
    }

    /** Returns the files of this version in the repository that have one of the endings. */
    private static List<Path> files(String... endings) throws IOException {
        try (Stream<Path> files = Files.walk(release.resolve("repository"))) {
            return files.filter(file -> file.getParent().endsWith(version))
                    .filter(file -> Stream.of(endings).anyMatch(file.toString()::endsWith))
                    .toList();
        }
    }

    private static Path asset(String name) {
        return release.resolve("assets").resolve(name);
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    private static List<String> find(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        return matcher.results().map(found -> found.group(1)).toList();
    }
}
