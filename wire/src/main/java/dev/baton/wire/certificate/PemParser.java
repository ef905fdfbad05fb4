package dev.baton.wire.certificate;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Extracts certificates, revocation lists and private keys from PEM text. A key can be in PKCS#8 format, plain or
 * encrypted, or in unencrypted PKCS#1 or SEC1 format. Each method ignores all other blocks, so one file can contain all
 * of them.
 */
public final class PemParser {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----\\s*([A-Za-z0-9+/=\\s]+?)-----END \\1-----");

    /** The name of PBES2, and its OID, which some JDK versions report instead. */
    private static final List<String> PBES2 = List.of("PBES2", "1.2.840.113549.1.5.13");

    private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    private static final String CONVERT = "convert it with: openssl pkcs8 -topk8 -in old.pem -out new.pem";

    private PemParser() {}

    /**
     * Returns the DER encoding of each certificate in order of appearance, or an empty list if there is none.
     *
     * @throws KeyFileException if one is incomplete
     */
    public static List<byte[]> certificates(String text) throws KeyFileException {
        return blocks(text, "CERTIFICATE");
    }

    /**
     * Returns the DER encoding of each certificate revocation list in order of appearance, or an empty list if there is
     * none.
     *
     * @throws KeyFileException if one is incomplete
     */
    public static List<byte[]> revocationLists(String text) throws KeyFileException {
        return blocks(text, "X509 CRL");
    }

    private static List<byte[]> blocks(String text, String labelEnd) throws KeyFileException {
        // A BEGIN or END line outside the intact blocks belongs to a damaged one, unless it is commented out.
        String rest = BLOCK.matcher(text).replaceAll(intact -> intact.group().replaceAll(".", ""));
        Matcher stray = Pattern.compile("(?m)^[^#\\r\\n]*(BEGIN|END) (TRUSTED |X509 )?" + labelEnd + "[^\\w\\s]")
                .matcher(rest);
        if (stray.find()) {
            throw new KeyFileException("has a " + labelEnd + " block that is cut off or damaged, at line "
                    + rest.substring(0, stray.end()).lines().count() + ". Replace or remove that block");
        }
        List<byte[]> found = new ArrayList<>();
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            if (block.group(1).endsWith(labelEnd)) {
                found.add(bytes(block));
            }
        }
        return found;
    }

    /**
     * Returns the first private key.
     *
     * @param password the password of an encrypted key; null or empty for none
     * @throws KeyFileException if there is no readable key
     */
    public static PrivateKey privateKey(String text, char @Nullable [] password) throws GeneralSecurityException {
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            switch (block.group(1)) {
                case "PRIVATE KEY" -> {
                    return key(new PKCS8EncodedKeySpec(bytes(block)));
                }
                case "ENCRYPTED PRIVATE KEY" -> {
                    if (password == null || password.length == 0) {
                        throw new KeyFileException("is encrypted and no password was given");
                    }
                    return key(decrypted(bytes(block), password));
                }
                case "RSA PRIVATE KEY" -> {
                    return key(new PKCS8EncodedKeySpec(Pkcs8.fromPkcs1(bytes(block))));
                }
                case "EC PRIVATE KEY" -> {
                    return key(new PKCS8EncodedKeySpec(Pkcs8.fromSec1(bytes(block))));
                }
                default -> {
                    // skip other blocks, such as certificates
                }
            }
        }
        // A key in OpenSSL's legacy encrypted format has header lines, so the block pattern above does not match it.
        if (text.contains("Proc-Type: 4,ENCRYPTED")) {
            throw new KeyFileException("is encrypted in OpenSSL's traditional format; " + CONVERT);
        }
        throw new KeyFileException("contains no private key in PEM format");
    }

    private static KeySpec decrypted(byte[] bytes, char[] password) throws GeneralSecurityException {
        EncryptedPrivateKeyInfo info;
        Cipher cipher;
        try {
            info = new EncryptedPrivateKeyInfo(bytes);
            String algorithm = cipherOf(info);
            cipher = Cipher.getInstance(algorithm);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password)),
                    info.getAlgParameters());
        } catch (IOException | GeneralSecurityException e) {
            throw new KeyFileException(
                    "is encrypted with a cipher that the JDK cannot read (" + e.getMessage() + "); " + CONVERT, e);
        }
        try {
            return info.getKeySpec(cipher);
        } catch (GeneralSecurityException e) {
            throw new KeyFileException("cannot be decrypted with the given password", e);
        }
    }

    /**
     * Returns the name of the cipher. PBES2 keys have it in their parameters; for older keys it is part of the
     * algorithm name, such as PBEWithMD5AndDES.
     */
    private static String cipherOf(EncryptedPrivateKeyInfo info) {
        boolean inParameters = PBES2.contains(info.getAlgName()) && info.getAlgParameters() != null;
        return inParameters ? info.getAlgParameters().toString() : info.getAlgName();
    }

    /** Decodes a key. The PEM label does not name the key's algorithm, so this method tries each one. */
    private static PrivateKey key(KeySpec spec) throws GeneralSecurityException {
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (InvalidKeySpecException notOfThisKind) {
                // try the next algorithm
            }
        }
        throw new KeyFileException("contains a key with an unsupported algorithm; expected one of " + KEY_ALGORITHMS);
    }

    private static byte[] bytes(Matcher block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }
}
