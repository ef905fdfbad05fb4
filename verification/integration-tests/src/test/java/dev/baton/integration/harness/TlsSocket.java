package dev.baton.integration.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** A TLS or plaintext connection on which the test controls the data. It trusts every certificate and presents none. */
public final class TlsSocket implements AutoCloseable {
    private static final int MILLIS_MAX = 60_000;
    private static final SSLContext RESUMING = newContext(null);

    private final Socket socket;
    private final @Nullable SSLContext context;

    private TlsSocket(Socket socket, @Nullable SSLContext context) {
        this.socket = socket;
        this.context = context;
    }

    /** Opens a TCP connection and sends nothing. */
    public static TlsSocket plain(int port) throws IOException {
        Socket socket = new Socket();
        socket.setSoTimeout(MILLIS_MAX);
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), MILLIS_MAX);
        return new TlsSocket(socket, null);
    }

    /**
     * Opens a connection and performs a full handshake, without resuming an earlier TLS session.
     *
     * @param protocols the protocols to offer; none for the JDK's defaults
     * @throws IOException if the handshake fails
     */
    public static TlsSocket connect(int port, String... protocols) throws IOException {
        return shakingHands(port, newContext(null), protocols);
    }

    /**
     * Like {@link #connect(int, String...)}, but presents a certificate, even if the server does not trust its issuer.
     *
     * @param own a store from {@link KeyStores}
     */
    public static TlsSocket showing(int port, Path own, String... protocols) throws IOException {
        return shakingHands(port, newContext(new KeyManager[] {new Showing(own)}), protocols);
    }

    /** Like {@link #connect(int, String...)}, but resumes the previous TLS session if there is one, which is faster. */
    public static TlsSocket resuming(int port) throws IOException {
        return shakingHands(port, RESUMING, "TLSv1.2");
    }

    private static SSLContext newContext(KeyManager @Nullable [] keys) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {new TrustingAll()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static TlsSocket shakingHands(int port, SSLContext context, String... protocols) throws IOException {
        Socket lower = plain(port).socket;
        try {
            SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(lower, "127.0.0.1", port, true);
            if (protocols.length > 0) {
                socket.setEnabledProtocols(protocols);
            }
            socket.startHandshake();
            return new TlsSocket(socket, context);
        } catch (IOException e) {
            lower.close();
            throw e;
        }
    }

    /** Opens another connection of the same client. It resumes the TLS session if the server permits that. */
    public TlsSocket again() throws IOException {
        String protocol = ((SSLSocket) socket).getSession().getProtocol();
        return shakingHands(socket.getPort(), Objects.requireNonNull(context, "not TLS"), protocol);
    }

    /** Returns the time at which the TLS session began, in milliseconds since 1970. */
    public long agreedMillis() {
        return ((SSLSocket) socket).getSession().getCreationTime();
    }

    /** Returns the subject of the server's certificate. */
    public String serverSubject() throws IOException {
        X509Certificate shown =
                (X509Certificate) ((SSLSocket) socket).getSession().getPeerCertificates()[0];
        return shown.getSubjectX500Principal().getName();
    }

    /** Starts another handshake on this connection. */
    public void handshakeAgain() throws IOException {
        ((SSLSocket) socket).startHandshake();
    }

    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getOutputStream().flush();
    }

    /** Sends a four-letter word and returns the whole reply. */
    public String ask(String word) throws IOException {
        send(word.getBytes(StandardCharsets.US_ASCII));
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /**
     * Sends a four-letter word, shuts down the output, and then reads the reply, which TLSv1.3 allows. The JDK treats a
     * shutdown that arrives before the server has sent its session tickets as an error, so this method waits for them
     * first.
     */
    public String askAndEndOutput(String word) throws IOException {
        int timeout = socket.getSoTimeout();
        socket.setSoTimeout(500);
        try {
            socket.getInputStream().read();
        } catch (SocketTimeoutException expected) {
            socket.setSoTimeout(timeout);
        }
        send(word.getBytes(StandardCharsets.US_ASCII));
        socket.shutdownOutput();
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Reads until the server closes the connection. */
    public byte[] readToEnd() throws IOException {
        try {
            return socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            return new byte[0];
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private static final class TrustingAll implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) {
            // Trust every certificate.
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /**
     * A key manager that always presents its certificate. The JDK's presents none if the server does not trust the
     * issuer.
     */
    private static final class Showing extends X509ExtendedKeyManager {
        private final X509KeyManager keys;
        private final String alias;

        private Showing(Path store) {
            try {
                KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
                factory.init(KeyStores.load(store), KeyStores.PASSWORD.toCharArray());
                keys = (X509KeyManager) factory.getKeyManagers()[0];
                alias = keys.getClientAliases("EC", null)[0];
            } catch (IOException | GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return alias;
        }

        @Override
        public X509Certificate[] getCertificateChain(String which) {
            return keys.getCertificateChain(which);
        }

        @Override
        public PrivateKey getPrivateKey(String which) {
            return keys.getPrivateKey(which);
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[] {alias};
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            throw new UnsupportedOperationException();
        }
    }
}
