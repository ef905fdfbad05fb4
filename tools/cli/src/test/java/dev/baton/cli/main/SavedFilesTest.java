package dev.baton.cli.main;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.config.Settings;
import dev.baton.client.BatonClient;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.LoadedConfig;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.StartChecks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Saves each kind of file that the server and the command line read in the ways that editors and shells do. */
@Tag("extended")
class SavedFilesTest {
    private static final Path SAMPLES = Path.of("../../wire/src/test/resources/certificate");
    private static final List<PortReservation> PORTS = new ArrayList<>();
    private static final String PASSWORD = "sésame-sésame-sésame";

    private static final Map<Form, String> SECRET = Map.of(Form.TRAILING_SPACES, "space");
    private static final Map<Form, String> NO_UTF_16 = Map.of(Form.UTF_16, "UTF-16", Form.UTF_16_BIG, "UTF-16");

    @TempDir
    static Path dir;

    private static BatonServer server;
    private static BatonClient client;
    private static String voter;
    private static String observer;
    private static int znodes;

    enum Form {
        CLEAN(text -> text.getBytes(UTF_8)),
        BYTE_ORDER_MARK(text -> ('\uFEFF' + text).getBytes(UTF_8)),
        CRLF(text -> text.replace("\n", "\r\n").getBytes(UTF_8)),
        UTF_16(text -> ('\uFEFF' + text.replace("\n", "\r\n")).getBytes(UTF_16LE)),
        UTF_16_BIG(text -> ('\uFEFF' + text).getBytes(UTF_16BE)),
        TRAILING_SPACES(text -> text.replace("\n", "  \n").getBytes(UTF_8));

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        private final Function<String, byte[]> save;

        Form(Function<String, byte[]> save) {
            this.save = save;
        }
    }

    interface Reading {
        /** Returns what the product makes of the file, including its warnings and errors. */
        String of(Path file) throws Exception;
    }

    /**
     * A kind of file.
     *
     * @param expected a part of the clean file's result
     * @param causes what the message must say for the forms that have another result than the clean file
     */
    record Kind(String name, String text, String expected, Map<Form, String> causes, Reading reading) {
        String read(byte[] content) throws Exception {
            return reading.of(Files.write(dir.resolve(name), content));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        voter = "server.1=127.0.0.1:%d:%d:participant;127.0.0.1:%d".formatted(port(), port(), port());
        observer = "server.2=127.0.0.1:%d:%d:observer;127.0.0.1:%d".formatted(port(), port(), port());
        Path data = Files.createDirectory(dir.resolve("member"));
        Files.writeString(data.resolve("myid"), "1");
        server = BatonServer.start(ConfigLoader.load(
                        Files.writeString(data.resolve("zoo.cfg"), """
                                dataDir=%s
                                admin.enableServer=false
                                forceSync=no
                                preAllocSize=64
                                skipACL=yes
                                reconfigEnabled=true
                                standaloneEnabled=false
                                %s
                                """.formatted(data, voter)), new Properties(), true)
                .options());
        client = BatonClient.connect("127.0.0.1:" + server.clientPort());

        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(SAMPLES.resolve("ec.crt"))) {
            store.setCertificateEntry(
                    "ec", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        store.store(bytes, PASSWORD.toCharArray());
        Files.write(dir.resolve("trust.jks"), bytes.toByteArray());
    }

    private static int port() {
        PortReservation reservation = PortReservation.open();
        PORTS.add(reservation);
        return reservation.port();
    }

    @AfterAll
    static void stop() {
        client.close();
        server.close();
        PORTS.forEach(PortReservation::close);
    }

    static Stream<Kind> kinds() throws IOException {
        String certificate = Files.readString(SAMPLES.resolve("ec.crt"));
        String keyStore = "secureClientPort=1\nssl.keyStore.location=" + SAMPLES.resolve("ec.crt") + "\n";
        String tls = keyStore + "ssl.keyStore.keyPath=" + SAMPLES.resolve("ec.key") + "\nssl.trustStore.location=";
        Map<Form, String> storePassword = new HashMap<>(NO_UTF_16);
        storePassword.putAll(SECRET);
        return Stream.of(
                new Kind(
                        "zoo.cfg",
                        "dataDir=/srv/données\ntickTime=700\n",
                        "/srv/données",
                        Map.of(),
                        file -> load(file, options -> options.dataDir() + " " + options.tickTime())),
                new Kind(
                        "zoo.cfg.dynamic",
                        "server.2=b:1:2\nserver.1=a:1:2\nserver.3=c:1:2\n",
                        "server.2=b",
                        Map.of(),
                        file -> load(
                                "dataDir=" + dir.resolve("member") + "\ndynamicConfigFile=" + file,
                                options ->
                                        options.ensembleConfig().orElseThrow().text())),
                new Kind(
                        "myid",
                        "2\n",
                        "id 2",
                        Map.of(),
                        file -> load(
                                "dataDir=" + dir + "\nserver.1=a:1:2\nserver.2=b:1:2\nserver.3=c:1:2",
                                options -> "id " + options.serverId())),
                new Kind(
                        "session.secret",
                        PASSWORD + "\n",
                        PASSWORD,
                        SECRET,
                        file -> load("sessionSecretPath=" + file, options -> options.get(OptionTable.SESSION_SECRET))),
                new Kind(
                        "super.password",
                        PASSWORD + "\n",
                        "super:",
                        SECRET,
                        file -> load(
                                "DigestAuthenticationProvider.superPasswordPath=" + file,
                                options -> options.get(OptionTable.SUPER_DIGEST))),
                new Kind(
                        "jaas.conf",
                        "Server {\n DigestLoginModule required\n user_shop=\"" + PASSWORD + "\";\n};\n",
                        "accepted",
                        NO_UTF_16,
                        file -> security("authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider\n"
                                + "java.security.auth.login.config=" + file)),
                new Kind("trust.pem", certificate, "accepted", NO_UTF_16, file -> security(tls + file)),
                new Kind(
                        "key.pem",
                        Files.readString(SAMPLES.resolve("ec.key")),
                        "accepted",
                        NO_UTF_16,
                        file -> security(keyStore + "ssl.clientAuth=none\nssl.keyStore.keyPath=" + file)),
                new Kind(
                        "store.password",
                        PASSWORD + "\n",
                        "accepted",
                        storePassword,
                        file -> security(tls + dir.resolve("trust.jks") + "\nssl.trustStore.passwordPath=" + file)),
                new Kind(
                        "config",
                        "output=json\ntimeout=30\n",
                        "\"scheme\"",
                        Map.of(),
                        file -> baton(Map.of("BATON_CONFIG", file.toString()), "whoami")),
                new Kind("auth.config", "auth=digest:ops:" + PASSWORD + "\n", "ops:", SECRET, file -> {
                    Map<String, String> config = Map.of("BATON_CONFIG", file.toString());
                    String path = newPath();
                    baton(config, "create", path, "x", "auth::cdrwa");
                    return baton(config, "getAcl", path);
                }),
                new Kind("members.cfg", observer + "\n" + voter + "\nversion=100000000\n", observer, Map.of(), file -> {
                    // Start from the voter alone, so that the result does not come from an earlier form.
                    baton(Map.of(), "reconfig", "-members", voter);
                    return baton(Map.of(), "reconfig", "-file", file.toString()).replaceAll("version=\\w+", "");
                }),
                new Kind(
                        "tree.ndjson",
                        "{\"path\":\"/tree\",\"data\":\"René\"}\n{\"complete\":true}\n",
                        "René",
                        Map.of(),
                        file -> {
                            String path = newPath();
                            return (baton(Map.of(), "import", file.toString(), path) + baton(Map.of(), "get", path))
                                    .replace(path, "");
                        }),
                new Kind("shop.yaml", "shop:\n  owner: René\n", "{shop.owner=René}", Map.of(), SavedFilesTest::publish),
                new Kind("shop.properties", "shop.owner=René\n", "{shop.owner=René}", SECRET, SavedFilesTest::publish),
                new Kind(
                        "script",
                        "create /script René\nget /script\ndelete /script\n",
                        "René",
                        Map.of(),
                        file -> pipe(file, "shell")),
                new Kind("digest", PASSWORD + "\n", "super:", SECRET, file -> pipe(file, "digest")));
    }

    static Stream<Arguments> kindsAndForms() throws IOException {
        return kinds().flatMap(kind -> Stream.of(Form.values()).skip(1).map(form -> Arguments.of(kind, form)));
    }

    @ParameterizedTest
    @MethodSource("kindsAndForms")
    void aFileHasTheResultOfTheCleanOneOrTheMessageNamesTheCause(Kind kind, Form form) throws Exception {
        String clean = kind.read(Form.CLEAN.save.apply(kind.text()));
        assertThat(clean).contains(kind.expected());

        String result = kind.read(form.save.apply(kind.text()));

        String cause = kind.causes().get(form);
        if (cause == null) {
            assertThat(result).isEqualTo(clean);
        } else {
            // The clean result must be absent, because spaces stay part of a secret.
            assertThat(result).contains(nameInMessages(kind), cause).doesNotContain(clean);
        }
    }

    static Stream<Kind> kindsWithAccents() throws IOException {
        return kinds().filter(kind -> kind.text().contains("é"));
    }

    @ParameterizedTest
    @MethodSource("kindsWithAccents")
    void aValueInLatin1IsRefusedWithItsLine(Kind kind) throws Exception {
        long line = kind.text().lines().takeWhile(text -> !text.contains("é")).count() + 1;

        assertThat(kind.read(kind.text().getBytes(ISO_8859_1)))
                .contains(nameInMessages(kind), "UTF-8")
                .containsIgnoringCase(kind.name().equals("store.password") ? "password file" : "line " + line)
                .doesNotContain("same-s");
    }

    @ParameterizedTest
    @CsvSource({
        "zoo.cfg, #",
        "zoo.cfg.dynamic, !",
        "jaas.conf, //",
        "trust.pem, #",
        "config, #",
        "members.cfg, #",
        "shop.yaml, #",
        "shop.properties, !"
    })
    void aCommentInLatin1IsHarmless(String name, String commentStart) throws Exception {
        Kind kind = kind(name);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.writeBytes((commentStart + " René\n").getBytes(ISO_8859_1));
        content.writeBytes(kind.text().getBytes(UTF_8));

        assertThat(kind.read(content.toByteArray()))
                .isEqualTo(kind.read(kind.text().getBytes(UTF_8)));
    }

    @Test
    void yamlDistinguishesACommentFromAValueThatLooksLikeOne() throws Exception {
        Kind yaml = kind("shop.yaml");
        assertThat(yaml.read("a: 1 # René\nb: |\n  text\n".getBytes(ISO_8859_1)))
                .isEqualTo("{a=1, b=text\n}");
        assertThat(yaml.read("owner: 'no # René'\n".getBytes(ISO_8859_1))).contains("shop.yaml", "UTF-8", "owner");
    }

    /** PowerShell's {@code >>} appends UTF-16 to a file in any encoding. */
    @ParameterizedTest
    @ValueSource(strings = {"zoo.cfg", "config", "members.cfg", "shop.yaml", "trust.pem"})
    void linesAppendedInUtf16AreRefused(String name) throws Exception {
        Kind kind = kind(name);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.writeBytes(kind.text().getBytes(UTF_8));
        content.writeBytes(kind.text().getBytes(UTF_16LE));

        assertThat(kind.read(content.toByteArray())).contains(name, "UTF-16");
    }

    /** Joining two files leaves a byte order mark in the middle, and web pages indent with no-break spaces. */
    @ParameterizedTest
    @ValueSource(strings = {"\uFEFF", "\u00A0"})
    void anInvisibleCharacterDoesNotDropAMember(String invisible) throws Exception {
        assertThat(kind("zoo.cfg").read(("tickTime=700\n" + invisible + "server.3=c:1:2\n").getBytes(UTF_8)))
                .contains("zoo.cfg", "line 2", "invisible");
    }

    @Test
    void aByteOrderMarkBetweenJoinedFilesIsNotPartOfASetting() throws Exception {
        assertThat(kind("shop.properties").read("a=1\n\uFEFFb=2\n".getBytes(UTF_8)))
                .isEqualTo("{a=1, b=2}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "4lw.commands.whitelist=ruok,\\\nstat",
                "tickTime=7\\\n  00",
                "sessionSecret=0123456789abcdef\\\\\ninitLimit=9"
            })
    void anIntendedBackslashAtTheEndOfALineIsAccepted(String lines) throws Exception {
        assertThat(kind("zoo.cfg").read(("dataDir=/srv/baton\n" + lines + "\n").getBytes(UTF_8)))
                .startsWith("/srv/baton ");
    }

    @Test
    void aMistypedLineDoesNotRemoveAMember() throws Exception {
        baton(Map.of(), "reconfig", "-members", voter + "," + observer);
        String before = client.getConfig(null).text();

        Path file = Files.writeString(dir.resolve("members.cfg"), voter + "\n" + observer.replace("server", "Server"));

        assertThat(baton(Map.of(), "reconfig", "-file", file.toString())).contains("members.cfg", "line 2");
        assertThat(client.getConfig(null).text()).isEqualTo(before);
    }

    @Test
    void reconfigAcceptsTheOutputOfConfig() throws Exception {
        Kind members = kind("members.cfg");
        assertThat(members.read((voter + "\ngroup.1=1\nweight.1=2\n").getBytes(UTF_8)))
                .contains("weight.1=2");

        assertThat(members.read(baton(Map.of(), "config").getBytes(UTF_8))).contains("Committed", voter, "weight.1=2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TLS=true",
                "tsl=true",
                "tls",
                "open-sesame",
                "tls.password=open-sesame\\\ntls=true",
                "tls.trust=C:\\certs\\ca.pem"
            })
    void aLineThatIsNotUnderstoodStopsEveryCommandButHelp(String line) throws IOException {
        Path file = Files.writeString(dir.resolve("config"), "auth=digest:ops:secret\n" + line + "\n");
        Map<String, String> config = Map.of("BATON_CONFIG", file.toString());

        assertThat(baton(config, "whoami")).contains(file.toString(), "line 2").doesNotContain("ops", "open-sesame");
        assertThat(baton(config, "--help")).contains("Usage").doesNotContain("line 2");
        assertThat(baton(config, "get", "--help")).contains("Usage").doesNotContain("line 2");
    }

    @Test
    void theConfigurationFileAcceptsEveryDocumentedKey() throws IOException {
        Path file = Files.writeString(dir.resolve("config"), """
                connect=127.0.0.1:1
                admin=http://127.0.0.1:1
                auth=digest:super:back\\\\slash
                tls=false
                tls.trust=ca.pem
                tls.trust.password=a
                tls.certificate=me.pem
                tls.key=me.key
                tls.password=b
                allow.stale=true
                output=table
                timeout=30s
                """);

        assertThat(baton(Map.of("BATON_CONFIG", file.toString()), "whoami")).contains("super");
    }

    private static Kind kind(String name) throws IOException {
        return kinds().filter(kind -> kind.name().equals(name)).findFirst().orElseThrow();
    }

    private static String nameInMessages(Kind kind) {
        return List.of("script", "digest").contains(kind.name()) ? "standard input" : kind.name();
    }

    private static String newPath() {
        return "/znode" + ++znodes;
    }

    private static String load(String zooCfg, Function<ServerOptions, String> result) throws IOException {
        return load(Files.writeString(dir.resolve("main.cfg"), zooCfg), result);
    }

    private static String load(Path zooCfg, Function<ServerOptions, String> result) {
        List<String> warnings = List.of();
        try {
            LoadedConfig loaded = ConfigLoader.load(zooCfg, new Properties(), false);
            warnings = loaded.warnings();
            return result.apply(loaded.options()) + warnings;
        } catch (InvalidOptionException e) {
            return e.getMessage() + warnings;
        }
    }

    private static String security(String zooCfg) throws IOException {
        return load(zooCfg, options -> {
            List<String> warnings = new ArrayList<>();
            StartChecks.checkSecurity(options, warnings::add);
            return "accepted" + warnings;
        });
    }

    /** Returns the published values, with the output if it mentions the file. */
    private static String publish(Path file) throws InterruptedException {
        String path = newPath();
        String output = baton(
                Map.of(), "settings", "publish", path, "--file", file.toString(), "--reason", "test", "--no-wait");
        return output.contains(file.toString())
                ? output
                : new TreeMap<>(ConfigStore.on(client, path).current().values()).toString();
    }

    private static String pipe(Path file, String command) throws IOException {
        InputStream before = System.in;
        try (InputStream in = Files.newInputStream(file)) {
            System.setIn(in);
            return baton(Map.of(), command);
        } finally {
            System.setIn(before);
        }
    }

    /** Returns the standard output and the standard error of a command. */
    private static String baton(Map<String, String> variables, String... words) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("BATON_CONNECT", "127.0.0.1:" + server.clientPort());
        environment.put(
                "BATON_ADMIN", "http://127.0.0.1:" + PORTS.get(PORTS.size() - 1).port());
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        BatonMain.run(new Settings(environment, dir), writer, writer, words);
        return output.toString();
    }
}
