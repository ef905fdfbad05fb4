package dev.baton.wire.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemParserTest {
    static String block(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + label + "-----\n";
    }

    private static PrivateKey newKey(String algorithm) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (algorithm.equals("RSA")) {
            generator.initialize(1024);
        }
        return generator.generateKeyPair().getPrivate();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "Ed25519"})
    void aKeyIsFoundAmongOtherThings(String algorithm) throws GeneralSecurityException {
        PrivateKey key = newKey(algorithm);
        String text = "a note\n" + block("CERTIFICATE", new byte[] {1, 2}) + block("PRIVATE KEY", key.getEncoded());
        assertThat(PemParser.privateKey(text, null)).isEqualTo(key);
    }

    /**
     * The key was created with: openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 | openssl pkcs8 -topk8
     * -passout pass:secret.
     */
    @Test
    void anEncryptedKeyNeedsItsPassword() throws GeneralSecurityException {
        String text = """
                -----BEGIN ENCRYPTED PRIVATE KEY-----
                MIHsMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAiGEeKD5inzugICCAAw
                DAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEM3fcknYIIUVy8FAkfNC/28EgZAp
                faURb4QJS8VGjFnNSrBbxHRsNuCgosGv8i9QRBAUvMFdn+3CIVdXtldTYBEyN/sY
                M283Mk8Z7Sf+Dvv96wDMAbngzoCMP7yWEypEQxpuwE6oIn7nRxn976+hBFkH+I59
                AihSEChtNAcEQraQTEc3cZvtDwduw8qguA11+pTtlBVPouKb69hPHQXnBZABawA=
                -----END ENCRYPTED PRIVATE KEY-----
                """;
        ECPrivateKey key = (ECPrivateKey) PemParser.privateKey(text, "secret".toCharArray());
        assertThat(key.getS().toString(16))
                .isEqualTo("97abf789d05729a9c20144b6a35ef5542c49591cee4160cbca959bf74a7e119f");
        assertThatThrownBy(() -> PemParser.privateKey(text, "wrong".toCharArray()))
                .hasMessage("cannot be decrypted with the given password");
        assertThatThrownBy(() -> PemParser.privateKey(text, null))
                .isInstanceOf(KeyFileException.class)
                .hasMessage("is encrypted and no password was given");
        assertThatThrownBy(() -> PemParser.privateKey(text, new char[0]))
                .hasMessage("is encrypted and no password was given");
    }

    /**
     * The keys were created with: openssl pkcs8 -topk8 -in key.pem -passout pass:secret -provider legacy -provider default
     * -v1 PBE-MD5-DES, and PBE-SHA1-3DES.
     */
    @ParameterizedTest
    @ValueSource(strings = {"""
                -----BEGIN ENCRYPTED PRIVATE KEY-----
                MIGwMBsGCSqGSIb3DQEFAzAOBAh3GswuNSfn8QICCAAEgZCN0EQ80wiaZGSs2fJw
                9cDuJa4ZAgAbu1X/whrvuHYg+L2e6xK9DHYzCxZpJ28FPDRhya/9yMqcFQEYznne
                CPfg4dvVOXFKPdgn3BcAsJbsMRuWy1QanjSorXaagCDN3Z4/owfMteuFRc2gcN5O
                6ahaqu8oPjBwakBdNyZbzBkURnxQFm/s9k309bbKFiVkplQ=
                -----END ENCRYPTED PRIVATE KEY-----
                """, """
                -----BEGIN ENCRYPTED PRIVATE KEY-----
                MIGxMBwGCiqGSIb3DQEMAQMwDgQI2jXykLfkGxMCAggABIGQGViUha2wsNvxrCeG
                yRS1HYkppdGQacdK9bXP5N5+mzozgKjZOWHZZiIZzTEg0zsn2vUzyD5be3SFap1r
                u3BuLpVXnuAM8rrLL3XXpHtO0RW5vGOv4Jg2XC76ekGiC8fw2q+IwT75sNETuR1T
                2z5yl4Acoryw7T1/KuBxQ8QWMJeAoSI6A3/Kl98Ail0eyWFb
                -----END ENCRYPTED PRIVATE KEY-----
                """})
    void readsKeysWithOlderCiphers(String text) throws GeneralSecurityException {
        assertThat(PemParser.privateKey(text, "secret".toCharArray()).getAlgorithm())
                .isEqualTo("EC");
    }

    /** The key was created with: openssl pkcs8 -topk8 -in key.pem -passout pass:secret -v2 des3. */
    @Test
    void saysHowToConvertAKeyThatTheJdkCannotRead() {
        String text = """
                -----BEGIN ENCRYPTED PRIVATE KEY-----
                MIHjME4GCSqGSIb3DQEFDTBBMCkGCSqGSIb3DQEFDDAcBAj9LGmiEnM+NAICCAAw
                DAYIKoZIhvcNAgkFADAUBggqhkiG9w0DBwQIgexP0LDEzCQEgZB+pzBvo5F9H/tU
                tnOUWTQEhvnV+qX2/SX9Y+QedfHJMabByd8D5ZRNWXD5Yc+v06vqUuNjSI3BpqRy
                tPxrNaitZ+jZ9DwyhVXIuXuIFa66O9xHKbUpuDWFmqyiopMy7uuWtrZUt9vYCxEJ
                IFHR41zb1T4nq8XAzYZ3gpRNLP4OvLO9StIon3oU+4PSr7pcN8w=
                -----END ENCRYPTED PRIVATE KEY-----
                """;
        assertThatThrownBy(() -> PemParser.privateKey(text, "secret".toCharArray()))
                .isInstanceOf(KeyFileException.class)
                .hasMessageStartingWith("is encrypted with a cipher that the JDK cannot read (")
                .hasMessageEndingWith("); convert it with: openssl pkcs8 -topk8 -in old.pem -out new.pem");
    }

    @Test
    void whatIsNoKeyIsSaid() {
        assertThatThrownBy(() -> PemParser.privateKey("nothing", null))
                .hasMessage("contains no private key in PEM format");
        assertThatThrownBy(() -> PemParser.privateKey(block("EC PRIVATE KEY", new byte[] {1}), null))
                .hasMessage("contains an EC key that is corrupt or has no named curve");
        assertThatThrownBy(() -> PemParser.privateKey(block("PRIVATE KEY", new byte[] {1}), null))
                .hasMessageContaining("contains a key with an unsupported algorithm; expected one of [RSA, EC, EdDSA]");
    }

    @Test
    void certificatesComeInTheirOrder() throws KeyFileException {
        String text = block("CERTIFICATE", new byte[] {1})
                + block("PRIVATE KEY", new byte[] {2})
                + block("TRUSTED CERTIFICATE", new byte[] {3});
        assertThat(PemParser.certificates(text)).containsExactly(new byte[] {1}, new byte[] {3});
        assertThat(PemParser.certificates("")).isEmpty();
    }
}
