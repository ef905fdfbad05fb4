package dev.baton.wire.certificate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.KeyStore;
import java.util.Base64;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class KeyStoreParserTest {
    /** A trust store, created with: openssl pkcs12 -export -nokeys -in ca.pem -passout pass:secret. */
    private static final byte[] BY_OPENSSL = Base64.getMimeDecoder().decode("""
            MIIClwIBAzCCAk0GCSqGSIb3DQEHAaCCAj4EggI6MIICNjCCAjIGCSqGSIb3DQEHBqCCAiMwggIf
            AgEAMIICGAYJKoZIhvcNAQcBMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAj5c6ubwU+8
            dAICCAAwDAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEELHYPgx+4DcXhq0wYhEXv1uAggGwULuv
            YEX60DdO+/tfBjwNZLWClVwC23IB57D/CLzfiCb9N4zm8i08TqVNwWLopo/m/2iTYBeb5vTJ8AyU
            hknPouuNMw42ZpwBaewm3DFzR0rQKM+EP+A5CEB9YaET4+iDVcozqqxGQxzFq++5FmCQKLHFxX4W
            quzMmbFkmWHJBtokaG/JQQL4Pb6GrG6DsChlLumQh29xPBB50Z8fdPty4Rc54g0ovkt5hebMBSTE
            amklvSa3mFG6RuSjtO0mr69tcFQmIQaEn6im/OE6wvAymgKAZax1gNkBIKAWxacEA0kE94p5lITa
            5CGrdPMNRG9iF86uz9IeJWy63SV2Aw2zYd29fm7M64MZCJlcCZku+4+07MPSJe6NeZWnxeHp606T
            HiqH06TJLWMZ4QvHFAwxTye6fJK5TpwdyBrqfLDKu3uhUgXty1Y6NiP6YxDM+qLon7fIRZCRu62w
            SM5zSdtlw6aaSfn0YEIkE+UzQEeDJs6t7KyMgbkpPmY5WrPHUezvN7kKm6FKf6FZojGUulgZqrWg
            w0S8YzoJpU+USgEjJP6bRdFzfu4JTdO9pR8UDzmgMEEwMTANBglghkgBZQMEAgEFAAQgSvnPv1WK
            Zslspfsf/zwmmvhprYa54fNoGj3kgflIbdAECFgmENrzpVBUAgIIAA==
            """);

    private static final char[] SECRET = "secret".toCharArray();

    private static void refuses(byte[] content, char[] password, String message) {
        assertThatThrownBy(() -> KeyStoreParser.read(content, "PKCS12", password))
                .isInstanceOf(KeyFileException.class)
                .hasMessageContaining(message);
    }

    @Test
    void readsAStoreOfTheJdk() throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("key", new SecretKeySpec(new byte[16], "AES"), SECRET, null);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        store.store(out, SECRET);
        assertThat(KeyStoreParser.read(out.toByteArray(), "PKCS12", SECRET).size())
                .isOne();
    }

    @Test
    void saysHowToConvertAStoreForTrustThatOpensslHasMade() {
        refuses(BY_OPENSSL, SECRET, "use the new file: openssl pkcs12 -in old.p12 -nokeys -out new.pem");
    }

    @Test
    void namesTheCause() {
        refuses(BY_OPENSSL, "wrong".toCharArray(), "cannot be opened with the given password");
        refuses(
                PemParserTest.block("CERTIFICATE", new byte[1]).getBytes(StandardCharsets.US_ASCII),
                SECRET,
                "is a PEM file");
        refuses(new byte[100], SECRET, "Convert it, and use the new file: openssl pkcs12 -in old.p12 -out new.pem");
    }
}
