package dev.baton.testing;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.ClientOptions;
import dev.baton.client.ServerAddress;
import dev.baton.data.InternalApi;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Expires sessions on servers that have no API for it, such as those in containers. It resumes the session on a second
 * connection and closes it there, so the owning client finds its session expired.
 */
@InternalApi
public final class SessionExpiry {
    private static final int PASSWORD_BYTES = 16;
    private static final long APACHE_SALT = 0xB3415C00L;
    private static final int CLOSE_SESSION = -11;

    /** The offset of the error code in a reply, after the xid and the zxid. */
    private static final int REPLY_ERROR_AT = Integer.BYTES + Long.BYTES;

    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private SessionExpiry() {}

    /**
     * Returns a session's password on Apache ZooKeeper, or in a Baton ensemble without the {@code sessionSecret}
     * option. The password depends only on the session id.
     */
    @CheckReturnValue
    public static byte[] password(long sessionId) {
        byte[] password = new byte[PASSWORD_BYTES];
        new Random(sessionId ^ APACHE_SALT).nextBytes(password);
        return password;
    }

    /** Returns a session's password on Baton servers with the given secret. */
    @CheckReturnValue
    public static byte[] password(long sessionId, byte[] secret) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, mac.getAlgorithm()));
            byte[] id = ByteBuffer.allocate(Long.BYTES).putLong(sessionId).array();
            return Arrays.copyOf(mac.doFinal(id), PASSWORD_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 is not available in this JDK", e);
        }
    }

    /**
     * Expires a session.
     *
     * @param connectString the {@code host:port} of one or more members, separated by commas. The first member that is
     *     serving clients is used.
     * @param password the session's password; see {@link #password(long)}
     * @return whether the session existed. Also false if the password is wrong, because servers do not distinguish the
     *     two cases.
     * @throws IllegalStateException if no member is serving clients within 30 s
     */
    public static boolean expire(String connectString, long sessionId, byte[] password) {
        long deadline = System.nanoTime() + LIMIT_NANOS;
        IOException last = new IOException("the connect string is empty");
        boolean existed = false;
        while (System.nanoTime() - deadline < 0) {
            for (ServerAddress member : ClientOptions.of(connectString).servers()) {
                try (Socket socket = connect(member)) {
                    DataInputStream in = new DataInputStream(socket.getInputStream());
                    socket.getOutputStream().write(connectRequest(sessionId, password));
                    if (!isResumed(frame(in), sessionId)) {
                        return existed;
                    }
                    existed = true;
                    close(socket, in);
                    return true;
                } catch (IOException e) {
                    // The member may be down, or the client may have taken its session back in the meantime. In the
                    // latter case, the session may be closed even though no reply arrives.
                    last = e;
                }
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new IllegalStateException(
                "cannot expire session 0x" + Long.toHexString(sessionId) + ": no member of " + connectString
                        + " responded",
                last);
    }

    private static Socket connect(ServerAddress member) throws IOException {
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(member.host(), member.port()), TIMEOUT_MILLIS);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Closes the session of this connection. */
    private static void close(Socket socket, DataInputStream in) throws IOException {
        socket.getOutputStream().write(closeRequest());
        if (frame(in).getInt(REPLY_ERROR_AT) != 0) {
            throw new IOException("the client has resumed the session");
        }
    }

    private static byte[] connectRequest(long sessionId, byte[] password) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(0); // protocol version
        out.writeLong(0); // last zxid seen
        out.writeInt(TIMEOUT_MILLIS);
        out.writeLong(sessionId);
        out.writeInt(password.length);
        out.write(password);
        out.writeBoolean(false); // do not accept a read-only server
        return framed(bytes);
    }

    private static byte[] closeRequest() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(1); // xid
        out.writeInt(CLOSE_SESSION);
        return framed(bytes);
    }

    private static byte[] framed(ByteArrayOutputStream body) {
        return ByteBuffer.allocate(Integer.BYTES + body.size())
                .putInt(body.size())
                .put(body.toByteArray())
                .array();
    }

    /** Returns whether the reply to the connect request confirms the session. */
    private static boolean isResumed(ByteBuffer reply, long sessionId) {
        reply.getInt(); // protocol version
        int timeoutMillis = reply.getInt();
        return timeoutMillis > 0 && reply.getLong() == sessionId;
    }

    private static ByteBuffer frame(DataInputStream in) throws IOException {
        byte[] body = new byte[in.readInt()];
        in.readFully(body);
        return ByteBuffer.wrap(body);
    }
}
