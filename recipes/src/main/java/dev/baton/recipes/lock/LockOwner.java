package dev.baton.recipes.lock;

import dev.baton.data.InternalApi;
import dev.baton.wire.host.LocalHost;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * The owner of a lock, as shown to operators and other clients. Immutable.
 *
 * <p>It is stored in the participant's znode as one line of text: {@code baton-owner/1 service=... instance=...
 * host=... pid=... thread=... trace=...}. Spaces and {@code %} in the values are percent-encoded. A revocation request
 * from Baton is appended to the line. One from Curator overwrites the line, after which the owner is unknown.
 */
public final class LockOwner {
    private static final String MARK = "baton-owner/1";
    private static final int CHARS_MAX = 256;

    /** An owner with no service or instance name. */
    public static final LockOwner UNNAMED = new LockOwner("", "", "", 0, "", "");

    private final Values values;

    private record Values(String service, String instance, String host, long pid, String thread, String trace) {}

    LockOwner(String service, String instance, String host, long pid, String thread, String trace) {
        this.values = new Values(service, instance, host, pid, thread, trace);
    }

    /**
     * Returns a named owner. Each acquisition adds the host, the process id and the thread.
     *
     * @param service the name of the application
     * @param instance the name of this instance, for example its pod name
     */
    public static LockOwner of(String service, String instance) {
        Objects.requireNonNull(service, "service");
        Objects.requireNonNull(instance, "instance");
        return new LockOwner(service, instance, "", 0, "", "");
    }

    /** Sets the trace id of the work done under the lock. Only its first 256 characters are stored in the znode. */
    LockOwner withTrace(String trace) {
        Objects.requireNonNull(trace, "trace");
        return new LockOwner(service(), instance(), host(), pid(), thread(), trace);
    }

    /** Returns {@code host:pid}, the name of this process in everything that operators see. */
    @InternalApi
    public static String currentProcess() {
        return LocalHost.hostName() + ":" + ProcessHandle.current().pid();
    }

    /** Returns the name of the application; empty if unknown. */
    public String service() {
        return values.service;
    }

    /** Returns the name of the instance; empty if unknown. */
    public String instance() {
        return values.instance;
    }

    /** Returns the host name; empty if unknown. */
    public String host() {
        return values.host;
    }

    /** Returns the process id; 0 if unknown. */
    public long pid() {
        return values.pid;
    }

    /** Returns the name of the thread that asked for the lock; empty if unknown. */
    public String thread() {
        return values.thread;
    }

    /** Returns the trace id of the work done under the lock; empty if unknown. */
    public String trace() {
        return values.trace;
    }

    /**
     * Returns this owner with the host, the process id and the calling thread filled in, as an acquisition stores it.
     */
    public LockOwner forCurrentThread() {
        return new LockOwner(
                service(),
                instance(),
                LocalHost.hostName(),
                ProcessHandle.current().pid(),
                Thread.currentThread().getName(),
                trace());
    }

    /** Returns the data of the participant's znode. */
    byte[] encode() {
        String text = MARK + " service=" + escaped(service()) + " instance=" + escaped(instance()) + " host="
                + escaped(host()) + " pid=" + pid() + " thread=" + escaped(thread())
                + (trace().isEmpty() ? "" : " trace=" + escaped(trace()));
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Decodes the data of a participant's znode, or returns empty if another client library wrote it. */
    static Optional<LockOwner> decode(byte[] data) {
        String text = new String(data, StandardCharsets.UTF_8);
        if (!text.startsWith(MARK + " ")) {
            return Optional.empty();
        }
        String service = "";
        String instance = "";
        String host = "";
        String thread = "";
        String trace = "";
        long pid = 0;
        for (String field : text.substring(MARK.length() + 1).split(" ", -1)) {
            int equals = field.indexOf('=');
            String value = equals < 0 ? "" : unescaped(field.substring(equals + 1));
            switch (equals < 0 ? field : field.substring(0, equals)) {
                case "service" -> service = value;
                case "instance" -> instance = value;
                case "host" -> host = value;
                case "thread" -> thread = value;
                case "trace" -> trace = value;
                case "pid" -> pid = numberOf(value);
                default -> {
                    // ignore fields from other versions, and revocation requests
                }
            }
        }
        return Optional.of(new LockOwner(service, instance, host, pid, thread, trace));
    }

    private static long numberOf(String text) {
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    private static String escaped(String text) {
        String bounded = text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX);
        StringBuilder out = new StringBuilder(bounded.length());
        for (int i = 0; i < bounded.length(); i++) {
            char c = bounded.charAt(i);
            if (c <= ' ' || c == '%' || c == 127) {
                out.append(String.format(Locale.ROOT, "%%%02X", (int) c));
            } else {
                out.append(c);
            }
        }
        return out.toString();
    }

    private static String unescaped(String text) {
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int code = c == '%' && i + 2 < text.length() ? hexOf(text, i + 1) : -1;
            if (code >= 0) {
                out.append((char) code);
                i += 2;
            } else {
                out.append(c);
            }
        }
        return out.toString();
    }

    private static int hexOf(String text, int at) {
        int high = Character.digit(text.charAt(at), 16);
        int low = Character.digit(text.charAt(at + 1), 16);
        return high < 0 || low < 0 ? -1 : high * 16 + low;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LockOwner owner && values.equals(owner.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        return values.toString().replaceFirst("Values", "LockOwner");
    }
}
