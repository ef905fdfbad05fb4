package dev.baton.wire.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyFilesTest {
    private static final Path SAMPLES = Path.of("src/test/resources/certificate");

    @TempDir
    private Path dir;

    private static KeyFiles sample(String certificate, String key) {
        return KeyFiles.of(SAMPLES.resolve(certificate + ".crt"), SAMPLES.resolve(key + ".key"), null);
    }

    private static String subjectOf(KeyFiles files) throws KeyFileException {
        return files.identity().chains().get(0).get(0).getSubjectX500Principal().getName();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa", "ec", "ec521"})
    void readsPkcs1AndSec1Keys(String name) throws KeyFileException {
        assertThat(subjectOf(sample(name, name))).isEqualTo("CN=" + name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa", "ec521"})
    void rejectsTheKeyOfAnotherCertificate(String key) {
        assertThatThrownBy(() -> sample("ec", key).identity())
                .hasMessageContaining("ec.crt does not begin with the certificate for the private key in");
    }

    /**
     * Appending a CA bundle to a certificate yields repeated and unrelated certificates, which Apache ZooKeeper
     * accepts.
     */
    @ParameterizedTest
    @ValueSource(strings = {"ec.crt", "rsa.crt"})
    void aChainMayContainRepeatedAndUnrelatedCertificates(String appended) throws IOException, KeyFileException {
        Path file = Files.writeString(
                dir.resolve("chain.pem"),
                Files.readString(SAMPLES.resolve("ec.crt")) + Files.readString(SAMPLES.resolve(appended)));
        assertThat(subjectOf(KeyFiles.of(file, SAMPLES.resolve("ec.key"), null)))
                .isEqualTo("CN=ec");
    }

    @Test
    void aKeyWithTraditionalEncryptionGetsTheCommandThatConvertsIt() {
        assertThatThrownBy(() -> sample("ec", "ec-encrypted").identity())
                .hasMessageContaining("ec-encrypted.key is encrypted")
                .hasMessageEndingWith("openssl pkcs8 -topk8 -in old.pem -out new.pem");
    }

    @Test
    void damagedBase64IsReportedLikeAnyOtherDamage() throws IOException {
        Path file = Files.writeString(
                dir.resolve("ca.crt"), "-----BEGIN CERTIFICATE-----\nAAAAA\n-----END CERTIFICATE-----\n");
        assertThatThrownBy(() -> KeyFiles.of(file, null, null).trusted())
                .isInstanceOf(KeyFileException.class)
                .hasMessageContaining("ca.crt cannot be read");
    }

    /** Each argument matches the part of the second certificate that gets lost. */
    @ParameterizedTest
    @ValueSource(strings = {"-----END.*", "-----BEGIN.*", "(?s)(?<=\\n.{20}).*", "^-", "-$"})
    void aDamagedCertificateIsNotSkipped(String lost) throws IOException {
        String first = Files.readString(SAMPLES.resolve("ec.crt"));
        Path file = Files.writeString(
                dir.resolve("ca.crt"),
                first + "\n" + Files.readString(SAMPLES.resolve("rsa.crt")).replaceFirst(lost, "") + "\n" + first);
        assertThatThrownBy(() -> KeyFiles.of(file, null, null).trusted())
                .hasMessageContainingAll("ca.crt", "damaged", "line");
    }

    @Test
    void aDamagedRevocationListIsNotSkipped() throws IOException {
        Path file = Files.writeString(dir.resolve("ca.crt"), "\n-----BEGIN X509 CRL-----\nAAAA");
        assertThatThrownBy(() -> KeyFiles.of(file, null, null).revocationLists())
                .hasMessageContainingAll("ca.crt", "damaged", "line 2");
    }

    @Test
    void textBetweenCertificatesIsIgnored() throws IOException, GeneralSecurityException {
        String rsa = Files.readString(SAMPLES.resolve("rsa.crt"));
        Path file = Files.writeString(
                dir.resolve("ca.crt"),
                "Bag Attributes\n    friendlyName: René\n" + Files.readString(SAMPLES.resolve("ec.crt"))
                        + rsa.replaceAll("(?m)^", "# ") + Files.readString(SAMPLES.resolve("ec-encrypted.key")) + rsa);
        assertThat(KeyFiles.of(file, null, null).trusted().size()).isEqualTo(2);
    }

    @Test
    void followsTheUpdatesOfASecretVolume() throws IOException, GeneralSecurityException {
        KeyFiles files = KeyFiles.of(
                Files.createSymbolicLink(dir.resolve("tls.crt"), Path.of("..data/tls.crt")),
                Files.createSymbolicLink(dir.resolve("tls.key"), Path.of("..data/tls.key")),
                null);
        List<String> events = new ArrayList<>();
        Reloader<String> subjects = new Reloader<>(
                files, null, () -> subjectOf(files), () -> events.add("reloaded"), e -> events.add("failed"));
        assertThatThrownBy(subjects::get).isInstanceOf(KeyFileException.class);

        updateSecret("ec", "ec");
        assertThat(subjects.get()).isEqualTo("CN=ec").isSameAs(subjects.get());
        updateSecret("rsa", "ec");
        assertThat(List.of(subjects.get(), subjects.get())).containsOnly("CN=ec");
        updateSecret("rsa", "rsa");
        assertThat(List.of(subjects.get(), subjects.get())).containsOnly("CN=rsa");
        assertThat(events).containsExactly("failed", "reloaded");
    }

    /** Writes a new directory and renames a link to it, as the kubelet does. The visible links stay unchanged. */
    private void updateSecret(String certificate, String key) throws IOException {
        Path version = Files.createTempDirectory(dir, "..version");
        Files.copy(SAMPLES.resolve(certificate + ".crt"), version.resolve("tls.crt"));
        Files.copy(SAMPLES.resolve(key + ".key"), version.resolve("tls.key"));
        Path link = Files.createSymbolicLink(dir.resolve("..data_tmp"), version.getFileName());
        Files.move(link, dir.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }
}
