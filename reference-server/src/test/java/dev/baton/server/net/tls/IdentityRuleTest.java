package dev.baton.server.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdentityRuleTest {
    private static X509Certificate certificate;

    /** The subject is {@code CN=issued}. The names are 127.0.0.1 and {@code spiffe://example.org/issued}. */
    @BeforeAll
    static void readCertificate() throws GeneralSecurityException {
        StoreFile file = new StoreFile(Path.of("src/test/resources/tls/issued.pem"), "PEM", "", null, null);
        certificate = file.files().identity().chains().get(0).get(0);
    }

    @Test
    void theSubjectIsTheIdentityWithoutARule() {
        assertThat(IdentityRule.identityOf(certificate, null)).isEqualTo("CN=issued");
    }

    @ParameterizedTest
    @CsvSource({
        "6, .*, .*, 0, spiffe://example.org/issued",
        "6, ^spiffe://example.org/, ^spiffe://([^/]+)/(.+)$, 2, issued",
        "7, .*, .*, 0, 127.0.0.1",
        "6, ^spiffe://other.org/, .*, 0, CN=issued",
        "6, .*, none, 0, CN=issued",
        "2, .*, .*, 0, CN=issued"
    })
    void anAlternativeNameCanBeTheIdentity(int type, String selected, String extracted, int group, String identity) {
        IdentityRule rule = new IdentityRule(type, Pattern.compile(selected), Pattern.compile(extracted), group);
        assertThat(IdentityRule.identityOf(certificate, rule)).isEqualTo(identity);
    }
}
