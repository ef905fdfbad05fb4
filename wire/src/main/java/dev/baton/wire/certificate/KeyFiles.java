package dev.baton.wire.certificate;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CRL;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The files that hold a private key with its certificates, or the certificates to trust. Every method rereads them. The
 * message of each {@link KeyFileException} names the file and never contains a password.
 */
public final class KeyFiles {
    /** The type name for PEM files. */
    public static final String PEM = "PEM";

    /** The type name for JKS key stores. */
    public static final String JKS = "JKS";

    /** The type name for PKCS#12 key stores. */
    public static final String PKCS12 = "PKCS12";

    private final Path file;
    private final String type;
    private final @Nullable Path keyFile;
    private final char @Nullable [] password;
    private final @Nullable Path passwordFile;

    /**
     * Describes the files without reading them.
     *
     * @param file a key store, or a PEM file with certificates
     * @param type {@link #PEM}, or a type of key store that the JDK supports
     * @param keyFile the PEM file with the private key, or null if there is no separate one
     * @param password the password of the store or of the key, or null for none
     * @param passwordFile a file whose single line replaces {@code password}, or null
     */
    public KeyFiles(
            Path file, String type, @Nullable Path keyFile, char @Nullable [] password, @Nullable Path passwordFile) {
        this.file = file;
        this.type = type;
        this.keyFile = keyFile;
        this.password = password == null ? null : password.clone();
        this.passwordFile = passwordFile;
    }

    /** Describes files whose type is inferred from the file extension. An unknown extension implies PKCS12. */
    public static KeyFiles of(Path file, @Nullable Path keyFile, char @Nullable [] password) {
        return new KeyFiles(file, Objects.requireNonNullElse(typeOf(file), PKCS12), keyFile, password, null);
    }

    /** Returns the type that a file's extension implies, or null if it implies none. */
    public static @Nullable String typeOf(Path file) {
        String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
        return switch (name.substring(Math.max(0, name.lastIndexOf('.')))) {
            case ".pem", ".crt", ".cer" -> PEM;
            case ".jks" -> JKS;
            case ".p12", ".pfx" -> PKCS12;
            default -> null;
        };
    }

    /**
     * Builds a TLS context for a client.
     *
     * @param key the client's key, or null for none
     * @param trust the certificates to trust, or null for the JDK's default trust store
     * @throws KeyFileException if a file cannot be used
     */
    public static SSLContext clientContext(@Nullable KeyFiles key, @Nullable KeyFiles trust) throws KeyFileException {
        KeyManager[] keys = key == null ? null : key.identity().managers().toArray(KeyManager[]::new);
        KeyStore trusted = trust == null ? null : trust.trusted();
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            TrustManager[] managers = null;
            if (trusted != null) {
                factory.init(trusted);
                managers = factory.getTrustManagers();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, managers, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new KeyFileException("The JDK cannot create a TLS context: " + e, e);
        }
    }

    /** Returns all files that are read for these keys or certificates, including any password file. */
    List<Path> paths() {
        return Stream.of(file, keyFile, passwordFile).filter(Objects::nonNull).toList();
    }

    /**
     * A private key that is ready for use.
     *
     * @param managers the key managers for an {@link SSLContext}
     * @param chains the certificate chain of each key, beginning with the key's own certificate
     */
    public record Identity(List<KeyManager> managers, List<List<X509Certificate>> chains) {}

    /**
     * Reads the private key and its certificate chain.
     *
     * @throws KeyFileException if there is no usable key
     */
    public Identity identity() throws KeyFileException {
        char[] secret = secret();
        char[] keySecret = secret == null ? new char[0] : secret;
        KeyStore store = type.equals(PEM) ? keyOfPem(keySecret) : stored(secret);
        return read(file, () -> {
            List<List<X509Certificate>> chains = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                Certificate[] chain = store.getCertificateChain(alias);
                if (chain != null) {
                    chains.add(Stream.of(chain).map(X509Certificate.class::cast).toList());
                }
            }
            if (chains.isEmpty()) {
                throw new KeyFileException("contains no private key");
            }
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, keySecret);
            return new Identity(List.of(keys.getKeyManagers()), List.copyOf(chains));
        });
    }

    /**
     * Reads the certificates to trust.
     *
     * @throws KeyFileException if there is no readable certificate
     */
    public KeyStore trusted() throws KeyFileException {
        if (!type.equals(PEM)) {
            return stored(secret());
        }
        return read(file, () -> {
            KeyStore store = emptyStore();
            for (Certificate certificate : certificates()) {
                store.setCertificateEntry("trusted-" + store.size(), certificate);
            }
            return store;
        });
    }

    /**
     * Reads the revocation lists in a PEM file. Other types contain none.
     *
     * @throws KeyFileException if the file cannot be read
     */
    public List<CRL> revocationLists() throws KeyFileException {
        if (!type.equals(PEM)) {
            return List.of();
        }
        return read(file, () -> {
            List<CRL> found = new ArrayList<>();
            for (byte[] der : PemParser.revocationLists(text(file))) {
                found.add(CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(der)));
            }
            return found;
        });
    }

    private KeyStore keyOfPem(char[] secret) throws KeyFileException {
        Path source = keyFile == null ? file : keyFile;
        PrivateKey key = read(source, () -> PemParser.privateKey(text(source), secret));
        return read(file, () -> {
            List<Certificate> chain = certificates();
            // During a certificate renewal, the key file can be new while the certificate is still old, or the reverse.
            // Reject such a pair, because every handshake would fail with it.
            if (!belongTogether(key, chain.get(0))) {
                throw new KeyFileException("does not begin with the certificate for the private key in " + source);
            }
            KeyStore store = emptyStore();
            store.setKeyEntry("key", key, secret, chain.toArray(Certificate[]::new));
            return store;
        });
    }

    private static boolean belongTogether(PrivateKey key, Certificate certificate) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> key.getAlgorithm();
                });
        signature.initSign(key);
        signature.update((byte) 0);
        byte[] signed = signature.sign();
        try {
            signature.initVerify(certificate.getPublicKey());
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException otherAlgorithmOrSize) {
            return false;
        }
    }

    private List<Certificate> certificates() throws IOException, GeneralSecurityException {
        List<Certificate> found = new ArrayList<>();
        for (byte[] der : PemParser.certificates(text(file))) {
            found.add(CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
        }
        if (found.isEmpty()) {
            throw new KeyFileException("contains no certificate in PEM format");
        }
        return found;
    }

    private KeyStore stored(char @Nullable [] secret) throws KeyFileException {
        return read(file, () -> KeyStoreParser.read(Files.readAllBytes(file), type, secret));
    }

    private char @Nullable [] secret() throws KeyFileException {
        if (passwordFile == null) {
            return password;
        }
        String name = "the password file " + passwordFile;
        try {
            String text = new String(Files.readAllBytes(passwordFile), StandardCharsets.UTF_8);
            if (text.contains("\uFFFD") || text.contains("\0")) {
                throw new KeyFileException(name + " is not UTF-8 text. It may be UTF-16 or Latin-1. Save it as UTF-8");
            }
            // Editors add a byte order mark and a line break, which are not part of the password.
            return text.replaceAll("^\uFEFF|[\\r\\n]+$", "").toCharArray();
        } catch (IOException e) {
            throw new KeyFileException(name + " cannot be read: " + e, e);
        }
    }

    /** Reads a PEM file. Its blocks are ASCII, and the text around them may have any encoding. */
    private static String text(Path path) throws IOException, KeyFileException {
        String text = Files.readString(path, StandardCharsets.ISO_8859_1);
        if (text.contains("-\0-\0-\0")) {
            throw new KeyFileException("contains UTF-16 text, as PowerShell writes it. Save the whole file as UTF-8");
        }
        return text;
    }

    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        // A PKCS12 store would reject a chain with repeated or unordered certificates, which TLS peers accept.
        KeyStore store = KeyStore.getInstance(JKS);
        store.load(null, null);
        return store;
    }

    private interface Reading<T> {
        T run() throws IOException, GeneralSecurityException;
    }

    /** Runs a read operation, and adds the file name to the message if it fails. */
    private <T> T read(Path path, Reading<T> reading) throws KeyFileException {
        String name = type + " file " + path;
        try {
            return reading.run();
        } catch (KeyFileException e) {
            throw new KeyFileException(name + " " + e.getMessage(), e);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            // An IllegalArgumentException means invalid Base64.
            throw new KeyFileException(name + " cannot be read: " + e, e);
        }
    }

    /** Returns a description that omits the password. */
    @Override
    public String toString() {
        return type + " file " + file + (keyFile == null ? "" : " with the key file " + keyFile);
    }
}
