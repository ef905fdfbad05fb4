package dev.baton.server.driver;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import dev.baton.server.auth.RemoteClient;
import dev.baton.server.monitoring.ServerEvents;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log. It records each write, failed client authentication, closed or expired session and admin
 * command, as well as server startup and shutdown.
 *
 * <p>The lines use the format of Apache ZooKeeper's audit log, or are JSON objects. They contain neither data nor
 * passwords. The logger has a separate name, so that an operator can send these lines to another file.
 */
public final class AuditLog implements ServerEvents {
    /** The name of the audit logger. It is Apache ZooKeeper's, so that existing logging configurations apply. */
    public static final String LOGGER = "org.apache.zookeeper.audit.Slf4jAuditLogger";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);
    private static final JsonFactory JSON =
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();
    private static final String SUCCESS = "success";
    private static final String FAILURE = "failure";

    private final boolean json;

    /** @param json whether each line is a JSON object */
    public AuditLog(boolean json) {
        this.json = json;
    }

    /** The fields of a line, in order. Empty fields are omitted. */
    private static final class Fields {
        private final Map<String, String> values = new LinkedHashMap<>();

        Fields with(String key, String value) {
            if (!value.isEmpty()) {
                values.put(key, value);
            }
            return this;
        }

        Fields withSession(long id) {
            return with("session", id == 0 ? "" : "0x" + Long.toHexString(id));
        }
    }

    @Override
    public void writeAudited(AuditedWrite write) {
        write(
                new Fields()
                        .withSession(write.sessionId())
                        .with("user", write.users())
                        .with("ip", write.address())
                        .with("operation", write.operation())
                        .with("znode", write.path())
                        .with("znode_type", write.znodeType())
                        .with("acl", write.acl()),
                write.ok() ? SUCCESS : FAILURE);
    }

    @Override
    public void sessionEnded(long sessionId, boolean expired, int ephemeralCount, long zxid, String client) {
        write(
                new Fields()
                        .withSession(sessionId)
                        .with("operation", expired ? "sessionExpired" : "sessionClosed")
                        .with("ephemerals", String.valueOf(ephemeralCount)),
                SUCCESS);
    }

    /** Logs a wrong session password. An attempt to resume a session that no longer exists is not suspicious. */
    @Override
    public void resumeRefused(long sessionId, boolean known, RemoteClient client) {
        if (known) {
            write(
                    new Fields()
                            .withSession(sessionId)
                            .with("ip", client.address().toString())
                            .with("operation", "resumeSession"),
                    FAILURE);
        }
    }

    @Override
    public void authenticationFailed(long sessionId, RemoteClient client, String scheme, String user) {
        write(
                new Fields()
                        .withSession(sessionId)
                        .with("user", user)
                        .with("ip", client.address().toString())
                        .with("operation", "authenticate")
                        .with("scheme", scheme),
                FAILURE);
    }

    @Override
    public void operatorCommand(OperatorCommand command) {
        write(
                new Fields()
                        .with("user", command.user())
                        .with("ip", command.address())
                        .with("operation", command.command())
                        .with("parameters", command.parameters()),
                command.ok() ? SUCCESS : FAILURE);
    }

    /** Reports that the server has started. */
    public void started() {
        if (!LOG.isInfoEnabled()) {
            LoggerFactory.getLogger(AuditLog.class)
                    .warn(
                            "audit.enable is true, but nothing is recorded until the logger {} has the level INFO",
                            LOGGER);
        }
        write(ofServer("serverStart"), SUCCESS);
    }

    /** Reports that the server could not start. */
    public void startFailed() {
        write(ofServer("serverStart"), FAILURE);
    }

    /** Reports that the server has shut down gracefully. */
    public void stopped() {
        write(ofServer("serverStop"), "invoked");
    }

    private static Fields ofServer(String operation) {
        String user = ProcessHandle.current().info().user().orElse("");
        return new Fields().with("user", user).with("operation", operation);
    }

    private void write(Fields fields, String result) {
        fields.with("result", result);
        LOG.info("{}", json ? jsonOf(fields.values) : textOf(fields.values));
    }

    private static String textOf(Map<String, String> fields) {
        StringBuilder line = new StringBuilder();
        fields.forEach((key, value) -> line.append(line.length() == 0 ? "" : "\t")
                .append(key)
                .append('=')
                .append(ServerLog.printable(value)));
        return line.toString();
    }

    private static String jsonOf(Map<String, String> fields) {
        StringWriter line = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(line)) {
            out.writeStartObject();
            out.writeStringField("time", Instant.now().toString());
            for (Map.Entry<String, String> field : fields.entrySet()) {
                out.writeStringField(field.getKey(), field.getValue());
            }
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return line.toString();
    }
}
