package dev.baton.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.ConfigText;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the entries that describe an ensemble. */
class MembersConfigTest {
    private static final String FORM =
            "Expected host:quorumPort:electionPort[:participant|:observer][;[[address:]clientPort][;[address:]secureClientPort]]";

    @TempDir
    Path dir;

    @BeforeEach
    void number() throws IOException {
        Files.writeString(dir.resolve("myid"), "2\n");
    }

    private LoadedConfig load(String... lines) throws IOException {
        List<String> all = new ArrayList<>(List.of(lines));
        all.add("dataDir=" + dir);
        Path file = Files.write(dir.resolve("zoo.cfg"), all);
        return ConfigLoader.load(file, new Properties(), false);
    }

    private void assertRefused(String message, String... lines) {
        assertThatThrownBy(() -> load(lines))
                .isInstanceOf(InvalidOptionException.class)
                .hasMessage(message);
    }

    private static EnsembleConfig membersOf(LoadedConfig loaded) {
        return loaded.options().ensembleConfig().orElseThrow();
    }

    /** Apache ZooKeeper reads the file as ISO 8859-1, so it has stored its data under another name. */
    @ParameterizedTest
    @ValueSource(strings = {"dataDir", "dataLogDir"})
    void aServerDoesNotStartEmptyBesideTheDataOfApacheZooKeeper(String key) throws IOException {
        Path ours = dir.resolve("données");
        Path apaches = dir.resolve("donnÃ©es");
        Path file = Files.writeString(dir.resolve("zoo.cfg"), key + "=" + ours);
        Files.createFile(Files.createDirectories(apaches.resolve("version-2")).resolve("log.1"));
        Files.createDirectories(ours.resolve("version-2"));

        assertThatThrownBy(() -> ConfigLoader.load(file, new Properties(), false))
                .hasMessageContainingAll(key, ours.toString(), apaches.toString());

        Files.createFile(ours.resolve("version-2/log.1"));
        assertThatThrownBy(() -> ConfigLoader.load(file, new Properties(), false))
                .hasMessageContainingAll(key, ours.toString(), apaches.toString(), "Both have data");

        Files.move(apaches, dir.resolve("old"));
        assertThat(ConfigLoader.load(file, new Properties(), false).warnings()).isEmpty();
    }

    /** With a link, an operator can switch between the two servers. */
    @Test
    void bothSpellingsMayNameTheSameDirectory() throws IOException {
        Path apaches = dir.resolve("donnÃ©es");
        Files.createFile(Files.createDirectories(apaches.resolve("version-2")).resolve("log.1"));
        Path ours = Files.createSymbolicLink(dir.resolve("données"), apaches);
        Path file = Files.writeString(dir.resolve("zoo.cfg"), "dataDir=" + ours);

        assertThat(ConfigLoader.load(file, new Properties(), false).warnings()).isEmpty();
    }

    @Test
    void aPathDoesNotLoseItsBackslashes() throws IOException {
        Path file = dir.resolve("zoo.cfg");
        for (String path : List.of("C:\\data\\baton", "c:\\users\\me", "data\\zk", "\\tmp", "C:/baton\\.data")) {
            Files.writeString(file, "# dataDir=" + path + "\ndataDir=" + path);
            assertThatThrownBy(() -> ConfigLoader.load(file, new Properties(), true))
                    .hasMessageContainingAll("line 2", "Use forward slashes");

            Files.writeString(file, "dataDir=" + ConfigText.valueOf(Path.of(path)));
            assertThat(ConfigLoader.load(file, new Properties(), true).options().dataDir())
                    .isEqualTo(Path.of(path));
        }
    }

    /**
     * If repeated server entries were collapsed into one, each of three hosts with that file would run as a standalone
     * server.
     */
    @Test
    void refusesRepeatedEntriesOfMembersAndNamesTheirLines() {
        assertRefused(
                "Option server.1: appears on several lines of " + dir.resolve("zoo.cfg")
                        + ": 1, 2, 4. Give each entry its own number, and remove the others.",
                "server.1=zoo1:2888:3888",
                "server.1=zoo2:2888:3888",
                "# a comment \\",
                "zookeeper.server.1=zoo3:2888:3888");
        assertRefused(
                "Option server.2: member 2 has more than one entry. Remove one.",
                "server.02=zoo1:2888:3888",
                "server.2=zoo2:2888:3888",
                "server.3=zoo3:2888:3888");
    }

    @Test
    void readsServerEntries() throws IOException {
        LoadedConfig loaded = load(
                "initLimit=7",
                "server.1=zoo1:2888:3888",
                "server.2=zoo2:2888:3888:participant;2181",
                "server.3=[fe80::1]:2888:3888;[::1]:2182",
                "server.10=zoo4:2888:3888:observer");

        EnsembleConfig members = membersOf(loaded);
        assertThat(loaded.options().serverId()).isEqualTo(2);
        assertThat(loaded.warnings()).isEmpty();
        assertThat(members.voters()).containsExactly(1L, 2L, 3L);
        assertThat(members.observers()).containsExactly(10L);
        assertThat(loaded.options().clientPort()).isEqualTo(2181);
        assertThat(loaded.options().clientHost()).isEmpty();
        assertThat(members.members().get(3L))
                .isEqualTo(EnsembleMember.of(3, "fe80::1", 2888, 3888).withClientAddress("::1", 2182));
        assertThat(members.text()).isEqualTo("""
            server.1=zoo1:2888:3888:participant
            server.2=zoo2:2888:3888:participant;0.0.0.0:2181
            server.3=[fe80::1]:2888:3888:participant;[::1]:2182
            server.10=zoo4:2888:3888:observer
            version=0\
            """);
    }

    @Test
    void readsGroupsAndWeights() throws IOException {
        EnsembleConfig members = membersOf(load(
                "server.1=a:1:2",
                "server.2=b:1:2",
                "server.3=c:1:2",
                "group.1=1:2",
                "group.2=3",
                "weight.1=2",
                "weight.3=0"));

        assertThat(members.groups().get(1L)).containsExactly(1L, 2L);
        assertThat(members.groups().get(2L)).containsExactly(3L);
        assertThat(members.weights())
                .containsEntry(1L, 2L)
                .containsEntry(3L, 0L)
                .hasSize(2);
        assertThat(members.text()).contains("group.1=1:2\ngroup.2=3\nweight.1=2\nweight.2=1\nweight.3=0\nversion=0");
    }

    /** Apache ZooKeeper writes the version into the file name. */
    @Test
    void takesTheVersionFromTheFileName() throws IOException {
        Path dynamic = Files.writeString(
                dir.resolve("zoo.cfg.dynamic.20000000a"), "server.1=a:1:2;3\nserver.2=b:1:2;4\nserver.3=c:1:2;5\n");
        assertThat(membersOf(load("dynamicConfigFile=" + dynamic)).version()).isEqualTo(0x20000000aL);
    }

    @Test
    void readsEntriesFromASeparateFile() throws IOException {
        Path dynamic = Files.writeString(
                dir.resolve("zoo.cfg.dynamic.100000000"),
                "server.1=a:1:2;3\nserver.2=b:1:2;4\nserver.3=c:1:2;5\nversion=100000000");

        LoadedConfig loaded = load("dynamicConfigFile=" + dynamic);

        assertThat(membersOf(loaded).version()).isEqualTo(0x100000000L);
        assertThat(loaded.options().clientPort()).isEqualTo(4);
        assertRefused(
                "Option dynamicConfigFile: the main file also has server, group or weight entries. Move"
                        + " all of them to one file.",
                "dynamicConfigFile=" + dynamic,
                "server.1=a:1:2");
        Files.writeString(dynamic, "server.1=a:1:2\ntickTime=3");
        assertRefused(
                "Option tickTime: is not allowed in " + dynamic
                        + ". Expected only server, group and weight entries, and version.",
                "dynamicConfigFile=" + dynamic);
        Files.writeString(dynamic, "server.1=a:1:2\nversion=xyz");
        assertThatThrownBy(() -> load("dynamicConfigFile=" + dynamic)).hasMessageContaining("a hexadecimal number");
        assertThatThrownBy(() -> load("dynamicConfigFile=" + dir.resolve("none")))
                .hasMessageContaining("none cannot be read");
    }

    @Test
    void allowsAnEnsembleWithOneMember() throws IOException {
        assertThat(membersOf(load("standaloneEnabled=false", "server.2=a:1:2")).voters())
                .containsExactly(2L);
    }

    @Test
    void warnsOfUnusualEntries() throws IOException {
        assertThat(load("peerType=observer", "server.1=a:1:2", "server.2=b:1:2").warnings())
                .containsExactly(
                        "There are 2 participants, which tolerate no more failures than 1. Use an odd number.",
                        "Option peerType: the entry server.2 specifies a different role, which takes precedence.");
    }

    /** Parameters: the server's own entry, the option, and the expected address. */
    @ParameterizedTest
    @CsvSource({
        "b:1:2, , '', 2181",
        "b:1:2, b2, b2, 2181",
        "b:1:2;4, , '', 4",
        "b:1:2;4, b2, b2, 4",
        "b:1:2;0.0.0.0:4, b2, b2, 4",
        "b:1:2;b1:4, , b1, 4",
        "b:1:2;b1:4, b1, b1, 4",
        "b:1:2;b1:4, b2, b1, 4"
    })
    void clientsAreServedWhereTheEntrySaysAndElseTheOptions(
            String entry, @Nullable String option, String host, int port) throws IOException {
        String line = option == null ? "" : "clientPortAddress=" + option;
        LoadedConfig loaded = load(line, "server.1=a:1:2", "server.2=" + entry, "server.3=c:1:2");
        assertThat(loaded.options().clientHost()).isEqualTo(host);
        assertThat(loaded.options().clientPort()).isEqualTo(port);
        if (option == null || option.equals(host)) {
            assertThat(loaded.warnings()).isEmpty();
        } else {
            assertThat(loaded.warnings())
                    .containsExactly(
                            "Option clientPortAddress: the entry server.2 specifies a different address, which takes"
                                    + " precedence.");
        }
    }

    /** The second column is what Apache ZooKeeper 3.10 prints after the role. */
    @ParameterizedTest
    @CsvSource({
        "b:1:2;3;4, ;0.0.0.0:3;0.0.0.0:4, true, ''",
        "b:1:2;b1:3;b2:4, ;b1:3;b2:4, true, b2",
        "b:1:2;;4, ;;0.0.0.0:4, false, ''",
        "b:1:2;;[1:2:3:4:5:6:7:8]:4;, ;;[1:2:3:4:5:6:7:8]:4, false, 1:2:3:4:5:6:7:8"
    })
    void anEntryCanEndWithATlsAddress(String entry, String printed, boolean plain, String host) throws IOException {
        LoadedConfig loaded = load(
                "ssl.keyStore.location=key.pem",
                "ssl.clientAuth=none",
                "server.1=a:1:2",
                "server.2=" + entry,
                "server.3=c:1:2");
        assertThat(loaded.warnings()).isEmpty();
        assertThat(membersOf(loaded).member(2).text()).isEqualTo("b:1:2:participant" + printed);
        assertThat(loaded.options().hasPlainPort()).isEqualTo(plain);
        assertThat(loaded.options().secureClientHost()).isEqualTo(host);
        assertThat(loaded.options().secureClientPort()).isEqualTo(4);
    }

    @Test
    void severalAddressesNeedTheirOption() {
        assertRefused(
                "Option multiAddress.enabled: a server entry has several addresses. Set multiAddress.enabled=true on"
                        + " all members, or give each member one address.",
                "server.1=a:1:2|d:1:2",
                "server.2=b:1:2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            quoteCharacter = '"',
            value = {
                "a:1:2|~" + FORM,
                "a:1:2;3|d:1:2~" + FORM,
                "a:1:2:observer|d:1:2:participant~Give the member only one role",
                "a:1~" + FORM,
                "a:1:2;3;4;5~" + FORM,
                ":1:2~" + FORM,
                "a:1:2:leader~" + FORM,
                "a:1:2:observer:3~" + FORM,
                "a:1:2;b:c:3~" + FORM,
                "a:1:x~" + FORM + " with ports from 0 to 65535",
                "a:70000:2~" + FORM + " with ports from 0 to 65535",
                "a:1:2;x~" + FORM + " with ports from 0 to 65535"
            })
    void rejectsWrongEntriesWithTheAllowedForm(String value, String allowed) {
        assertRefused(
                "Option server.1: value '" + value + "' is invalid. " + allowed + ".",
                "server.1=" + value,
                "server.2=b:1:2",
                "server.3=c:1:2");
    }

    @Test
    void rejectsImpossibleEnsembles() {
        assertRefused(
                "There is no participant among the server entries. At least one is required.",
                "server.1=a:1:2:observer",
                "server.2=b:1:2:observer");
        assertRefused(
                "Option server.2: a:1 is used twice. Give every member its own quorum port and election port.",
                "server.1=a:1:2",
                "server.2=a:1:3");
        assertRefused(
                "There is no entry server.2 for this server, whose ID is 2. Configured IDs: [1, 3].",
                "server.1=a:1:2",
                "server.3=c:1:2");
        assertRefused(
                "Options clientPort and server.2: they have different client ports, 7 and 8. Remove one.",
                "clientPort=7",
                "server.1=a:1:2",
                "server.2=b:1:2;8");
        assertRefused("Option server.x: value 'x' is invalid. Expected an integer after the dot.", "server.x=a:1:2");
        assertThatThrownBy(() -> load("server.255=a:1:2", "server.2=b:1:2"))
                .hasMessage("Option server.255: the ID is invalid. Expected a non-negative integer whose lowest byte"
                        + " is not 255 (so not 255, 511 and so on).");
        assertRefused(
                "Options server.2 and server.258: the IDs have the same lowest byte, so both members"
                        + " would generate the same session IDs. Choose IDs that do not differ by a multiple of 256.",
                "server.2=a:1:2",
                "server.258=b:1:2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            value = {
                "group.1=1:2~Option server.3: the participant is not in any group. If groups are used,"
                        + " every participant must be in one.",
                "group.1=1:2:3:4~Option group.1: there is no server.4.",
                "group.1=1:2:3,group.2=3~Option group.2: server.3 is also in another group.",
                "group.1=1:2:a~Option group.1: value 'a' is invalid. Expected server IDs, separated by colons.",
                "weight.1=2~Option weight.1: a weight applies only within a group. Give every"
                        + " participant a group, or remove the weights.",
                "group.1=1:2:3,weight.1=0,weight.2=0,weight.3=0~All weights are 0. At least one"
                        + " participant must have a positive weight.",
                "group.1=1:2:3,weight.1=-1~Option weight.1: value '-1' is invalid. Expected a"
                        + " non-negative integer."
            })
    void rejectsImpossibleGroups(String entries, String message) {
        List<String> lines = new ArrayList<>(List.of("server.1=a:1:2", "server.2=b:1:2", "server.3=c:1:2"));
        lines.addAll(List.of(entries.split(",")));
        assertRefused(message, lines.toArray(String[]::new));
    }

    @Test
    void rejectsAMemberWithoutItsNumber() throws IOException {
        Files.delete(dir.resolve("myid"));
        assertRefused(
                "File " + dir.resolve("myid")
                        + " is missing. It must contain this server's ID, for example 1 for the entry server.1.",
                "server.1=a:1:2",
                "server.2=b:1:2");
    }

    @Test
    void readsSecurityBetweenMembers() throws IOException {
        ServerOptions options = load(
                        "server.1=a:1:2",
                        "server.2=b:1:2",
                        "server.3=c:1:2",
                        "sslQuorum=true",
                        "ssl.quorum.keyStore.location=/k.p12",
                        "ssl.quorum.keyStore.password=hidden",
                        "ssl.quorum.trustStore.location=/t.pem",
                        "quorum.auth.enableSasl=true",
                        "quorum.auth.learnerRequireSasl=true",
                        "java.security.auth.login.config=/jaas.conf")
                .options();
        assertThat(options.get(PeerOptions.SSL_QUORUM)).isTrue();
        assertThat(options.get(PeerOptions.HOSTNAME_VERIFICATION)).isTrue();
        assertThat(options.get(PeerOptions.SERVER_REQUIRES_SASL)).isFalse();
        assertThat(options.format())
                .contains("ssl.quorum.keyStore.password=********\n")
                .doesNotContain("hidden");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Option ssl.quorum.keyStore.location: it is empty, but sslQuorum or portUnification"
                        + " needs it. Expected a file with the key and the certificates of this"
                        + " member.|sslQuorum=true",
                "Option ssl.quorum.trustStore.location: it is empty, but sslQuorum or portUnification"
                        + " needs it. Expected a file with the certificates to"
                        + " trust.|sslQuorum=true,ssl.quorum.keyStore.location=/k.p12",
                "Options quorum.auth.serverRequireSasl and quorum.auth.enableSasl: quorum.auth.serverRequireSasl is true, but"
                        + " quorum.auth.enableSasl is false. Set both to true, or both to false."
                        + "|quorum.auth.serverRequireSasl=true",
                "Options quorum.auth.serverRequireSasl and quorum.auth.learnerRequireSasl: quorum.auth.serverRequireSasl is"
                        + " true, but quorum.auth.learnerRequireSasl is false. Set both to true, or both to false."
                        + "|quorum.auth.enableSasl=true,quorum.auth.serverRequireSasl=true",
                "Option java.security.auth.login.config: it is empty, but quorum.auth.enableSasl needs"
                        + " it. Expected a JAAS file with the sections 'QuorumServer' and"
                        + " 'QuorumLearner'.|quorum.auth.enableSasl=true"
            })
    void rejectsIncompleteSecurityBetweenMembers(String message, String lines) {
        List<String> all = new ArrayList<>(List.of("server.1=a:1:2", "server.2=b:1:2", "server.3=c:1:2"));
        all.addAll(List.of(lines.split(",")));
        assertRefused(message, all.toArray(String[]::new));
    }

    @Test
    void rejectsOtherElectionAlgorithms() {
        assertRefused(
                "Option electionAlg: value '0' is invalid. Expected an integer from 3 to 3. Default: 3.",
                "electionAlg=0");
    }

    @Test
    void readsItsOutputAgain() throws IOException {
        LoadedConfig loaded = load("server.1=a:1:2;3", "server.2=b:1:2;4", "server.3=c:1:2:observer");

        Path printed =
                Files.writeString(dir.resolve("printed.cfg"), loaded.options().format());

        assertThat(ConfigLoader.load(printed, new Properties(), true).options().format())
                .isEqualTo(loaded.options().format());
    }
}
