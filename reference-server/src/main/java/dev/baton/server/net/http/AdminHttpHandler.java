package dev.baton.server.net.http;

import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.admin.AdminCommand;
import dev.baton.server.net.admin.AdminCommand.Access;
import dev.baton.server.net.admin.AdminCommands;
import dev.baton.server.net.admin.AdminException;
import dev.baton.server.net.admin.AdminRequest;
import dev.baton.server.net.admin.CommandAnswer;
import dev.baton.server.net.admin.CommandTable;
import dev.baton.server.net.admin.JsonObject;
import dev.baton.server.net.admin.Operator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.stream.ChunkedNioFile;
import io.netty.handler.stream.ChunkedWriteHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers one request and closes the connection. Commands run on the event loop of the server; this handler never waits
 * for them.
 */
final class AdminHttpHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(AdminHttpHandler.class);

    /** Time for the whole request, so that a slow client does not keep its connection. */
    private static final long REQUEST_SECONDS_MAX = 10;

    /** Time for a command that needs rights, with the transfer of a snapshot. Its sender waits for the real result. */
    private static final long COMMAND_SECONDS_MAX = 3_600;

    /** Time until the client has received the whole answer. */
    private static final long ANSWER_SECONDS_MAX = 60;

    private static final Pattern CONTROL_CHARACTERS = Pattern.compile("\\p{Cntrl}");
    private static final String JSON = "application/json; charset=utf-8";
    private static final String FILE = "application/octet-stream";
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int GZIP_BYTES_MIN = 1 << 10;
    private static final int GZIP_BYTES_MAX = 1 << 20;
    private static final String X509 = "x509";
    private static final String METRICS = "/metrics";
    private static final String HEALTH = "/health/";

    private final AdminHttpServer server;
    private final boolean metricsOnly;
    private boolean answering;
    private @Nullable Future<?> timer;

    /** @param metricsOnly whether this port serves only metrics and health checks */
    AdminHttpHandler(AdminHttpServer server, boolean metricsOnly) {
        this.server = server;
        this.metricsOnly = metricsOnly;
    }

    /**
     * An answer with its headers.
     *
     * @param file sent instead of {@code body}, or null
     */
    private record Answer(
            HttpResponseStatus status,
            String type,
            byte[] body,
            Map<String, String> headers,
            @Nullable Path file) {
        Answer(HttpResponseStatus status, String type, byte[] body) {
            this(status, type, body, Map.of(), null);
        }

        /** Returns this answer with gzip, unless it is too short to gain, or so long that health checks would wait. */
        Answer compressed() {
            if (file != null || body.length < GZIP_BYTES_MIN || body.length > GZIP_BYTES_MAX) {
                return this;
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
                out.write(body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Map<String, String> all = new HashMap<>(headers);
            all.put(HttpHeaderNames.CONTENT_ENCODING.toString(), HttpHeaderValues.GZIP.toString());
            return new Answer(status, type, bytes.toByteArray(), all, null);
        }

        static Answer json(HttpResponseStatus status, JsonObject json) {
            return new Answer(status, JSON, json.toBytes());
        }

        static Answer of(String command, CommandAnswer answer) {
            byte[] body =
                    answer.json().with("command", command).with("error", null).toBytes();
            return new Answer(
                    HttpResponseStatus.OK, answer.file() == null ? JSON : FILE, body, answer.headers(), answer.file());
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        closeAfter(ctx, REQUEST_SECONDS_MAX);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void closeAfter(ChannelHandlerContext ctx, long seconds) {
        if (timer != null) {
            timer.cancel(false);
        }
        timer = ctx.executor().schedule(() -> ctx.close(), seconds, TimeUnit.SECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (answering) {
            return;
        }
        answering = true;
        closeAfter(ctx, ANSWER_SECONDS_MAX);
        boolean headOnly = request.method().equals(HttpMethod.HEAD);
        boolean gzip = request.headers().containsValue(HttpHeaderNames.ACCEPT_ENCODING, HttpHeaderValues.GZIP, true);
        answer(ctx, request)
                .whenCompleteAsync(
                        (made, failure) -> {
                            if (made != null) {
                                send(ctx, gzip ? made.compressed() : made, headOnly);
                            } else {
                                report(ctx, failure);
                            }
                        },
                        ctx.executor());
    }

    private CompletableFuture<Answer> answer(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return done(
                    failure(HttpResponseStatus.BAD_REQUEST, "", "The request is not valid HTTP, or it is too long."));
        }
        String path;
        Map<String, String> parameters = new HashMap<>();
        try {
            QueryStringDecoder uri = new QueryStringDecoder(request.uri());
            path = uri.path();
            uri.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
        } catch (IllegalArgumentException e) {
            return done(failure(HttpResponseStatus.BAD_REQUEST, "", "The address is not valid: " + e.getMessage()));
        }
        return route(ctx, request, path, parameters);
    }

    private static CompletableFuture<Answer> done(Answer answer) {
        return CompletableFuture.completedFuture(answer);
    }

    private static Answer failure(HttpResponseStatus status, String command, String error) {
        return Answer.json(status, new JsonObject().with("command", command).with("error", error));
    }

    private CompletableFuture<Answer> route(
            ChannelHandlerContext ctx, FullHttpRequest request, String path, Map<String, String> parameters) {
        AdminHttpServer.Service service = server.service();
        if (path.startsWith(HEALTH)) {
            return health(path.substring(HEALTH.length()), service);
        }
        if (ConsoleFiles.owns(path) && !metricsOnly) {
            ConsoleFiles.File file = server.console().find(path);
            return done(
                    file == null
                            ? failure(HttpResponseStatus.NOT_FOUND, "", "There is nothing at " + path + ".")
                            : new Answer(HttpResponseStatus.OK, file.type(), file.content()));
        }
        boolean isCommand = path.startsWith(server.commandPath() + "/") && !metricsOnly;
        if (!isCommand && !path.equals(METRICS)) {
            return path.equals(server.commandPath()) && !metricsOnly
                    ? done(list())
                    : done(failure(HttpResponseStatus.NOT_FOUND, "", "There is nothing at " + path + "."));
        }
        if (service == null) {
            return done(failure(HttpResponseStatus.SERVICE_UNAVAILABLE, "", "The server is still reading its data."));
        }
        if (isCommand) {
            String name = path.substring(server.commandPath().length() + 1);
            return command(ctx, request, service.commands(), name, parameters);
        }
        return service.commands()
                .metrics(ctx.executor())
                .thenApply(text -> new Answer(HttpResponseStatus.OK, AdminCommands.METRICS_TYPE, text));
    }

    /** Lists the commands with links, as Apache ZooKeeper does. */
    private Answer list() {
        StringBuilder html = new StringBuilder("<!DOCTYPE html>\n<title>Commands</title>\n");
        for (AdminCommand<?> command : CommandTable.all()) {
            html.append("<a href=\"")
                    .append(server.commandPath())
                    .append('/')
                    .append(command.name())
                    .append("\">")
                    .append(command.name())
                    .append("</a><br/>\n");
        }
        return new Answer(
                HttpResponseStatus.OK,
                "text/html; charset=utf-8",
                html.toString().getBytes(StandardCharsets.UTF_8));
    }

    private CompletableFuture<Answer> health(String check, AdminHttpServer.@Nullable Service service) {
        boolean started = service != null;
        switch (check) {
            case "live" -> {
                boolean alive = service == null || service.liveness().isAlive();
                return done(health(alive, new JsonObject().with("live", alive)));
            }
            case "started" -> {
                JsonObject json = new JsonObject().with("started", started);
                if (!started) {
                    json.with("phase", "reading data")
                            .with("seconds", TimeUnit.NANOSECONDS.toSeconds(server.ageNanos()));
                }
                return done(health(started, json));
            }
            case "ready" -> {
                return service == null
                        ? done(health(
                                false, new JsonObject().with("ready", false).with("phase", "reading data")))
                        : service.commands().readiness().thenApply(ready -> health(ready.ready(), ready.json()));
            }
            default -> {
                return done(failure(
                        HttpResponseStatus.NOT_FOUND, "", "Allowed: /health/live, /health/ready and /health/started."));
            }
        }
    }

    private static Answer health(boolean good, JsonObject json) {
        return Answer.json(good ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE, json);
    }

    private CompletableFuture<Answer> command(
            ChannelHandlerContext ctx,
            FullHttpRequest request,
            AdminCommands commands,
            String name,
            Map<String, String> parameters) {
        AdminCommand<?> command = CommandTable.find(name);
        if (command == null) {
            return done(failure(HttpResponseStatus.NOT_FOUND, name, "Unknown command: " + name));
        }
        Access access = command.access();
        // A download changes nothing, and clients of Apache ZooKeeper use GET for it.
        boolean both = access == Access.EXPORT;
        if (!both && access.isCritical() != request.method().equals(HttpMethod.POST)) {
            String allowed = access.isCritical() ? "POST" : "GET";
            return done(failure(
                    HttpResponseStatus.METHOD_NOT_ALLOWED,
                    command.name(),
                    "This command needs the method " + allowed + "."));
        }
        String foreign = access == Access.OPEN
                ? null
                : server.webPages()
                        .problemOf(
                                request.headers().get(HttpHeaderNames.ORIGIN),
                                request.headers().get(HttpHeaderNames.HOST, ""),
                                request.method().equals(HttpMethod.POST));
        if (foreign != null) {
            return done(failure(HttpResponseStatus.FORBIDDEN, command.name(), foreign));
        }
        UploadHandler upload = ctx.pipeline().get(UploadHandler.class);
        AdminRequest sent = new AdminRequest(
                parameters, operator(ctx, request), upload.isUploading() ? upload : null, ctx.channel()::isActive);
        boolean free = access.perms() == 0
                || access == Access.SESSIONS && sent.operator().local();
        return free ? run(ctx, commands, command, sent) : runWithRights(ctx, commands, command, sent);
    }

    private static CompletableFuture<Answer> run(
            ChannelHandlerContext ctx, AdminCommands commands, AdminCommand<?> command, AdminRequest sent) {
        return commands.run(command, sent, ctx.executor())
                .thenApply(answer -> Answer.of(command.name(), answer))
                .exceptionally(failure -> refusal(command.name(), failure));
    }

    /** Executes a command if the operator has the rights for it. */
    private CompletableFuture<Answer> runWithRights(
            ChannelHandlerContext ctx, AdminCommands commands, AdminCommand<?> command, AdminRequest sent) {
        return refusalOf(sent.operator(), commands, command)
                .thenComposeAsync(
                        refusal -> {
                            if (refusal != null) {
                                commands.audit(command, sent, false);
                                return done(refusal);
                            }
                            if (!server.keep(ctx.channel())) {
                                String error = "The server executes commands of other operators. Try again later.";
                                return done(failure(HttpResponseStatus.SERVICE_UNAVAILABLE, command.name(), error));
                            }
                            closeAfter(ctx, COMMAND_SECONDS_MAX);
                            return command.access().isCritical()
                                    ? runReported(ctx, commands, command, sent)
                                    : run(ctx, commands, command, sent);
                        },
                        ctx.executor());
    }

    /** Executes a command that the log and the audit log must contain. */
    private static CompletableFuture<Answer> runReported(
            ChannelHandlerContext ctx, AdminCommands commands, AdminCommand<?> command, AdminRequest sent) {
        String shown = CONTROL_CHARACTERS.matcher(sent.parameters().toString()).replaceAll("?");
        LOG.info("operator command={} parameters={} client={}", command.name(), shown, remote(ctx));
        return run(ctx, commands, command, sent)
                .whenComplete((answer, failure) -> commands.audit(
                        command, sent, answer != null && answer.status().equals(HttpResponseStatus.OK)));
    }

    /** Returns the exception that a stage of a future has thrown. */
    private static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
        return cause == null ? failure : cause;
    }

    private static Answer refusal(String command, Throwable failure) {
        Throwable cause = unwrapped(failure);
        if (cause instanceof AdminException refusal) {
            return failure(HttpResponseStatus.valueOf(refusal.status()), command, String.valueOf(refusal.getMessage()));
        }
        throw new CompletionException(cause);
    }

    private static InetSocketAddress remote(ChannelHandlerContext ctx) {
        return (InetSocketAddress) ctx.channel().remoteAddress();
    }

    /**
     * Returns the sender of a request. The header {@code Authorization} has the form of Apache ZooKeeper: the scheme, a
     * space, and what a client would send in an auth packet.
     */
    private static Operator operator(ChannelHandlerContext ctx, FullHttpRequest request) {
        List<AclId> proved = AdminTlsPort.identities(ctx.channel());
        // A certificate alone is enough. The decoder removes a space at the end of a header.
        String sent = request.headers().get(HttpHeaderNames.AUTHORIZATION, proved.isEmpty() ? "" : X509);
        String header = sent.equals(X509) ? X509 + " " : sent;
        int space = Math.max(0, header.indexOf(' '));
        byte[] proof = header.substring(space).strip().getBytes(StandardCharsets.UTF_8);
        InetAddress sender = remote(ctx).getAddress();
        boolean local = LocalRequests.isLocal(sender, request.headers());
        return new Operator(IpAddress.of(sender.getAddress()), local, proved, header.substring(0, space), proof);
    }

    /** Returns the refusal, or null if the operator has the right to a command. */
    private static CompletableFuture<@Nullable Answer> refusalOf(
            Operator operator, AdminCommands commands, AdminCommand<?> asked) {
        String command = asked.name();
        int perms = asked.access().perms();
        if (operator.scheme().isEmpty()) {
            return CompletableFuture.completedFuture(
                    failure(HttpResponseStatus.UNAUTHORIZED, command, "Auth info is missing for the command"));
        }
        return commands.hasRights(perms, operator).thenApply(allowed -> {
            if (allowed == null) {
                return failure(HttpResponseStatus.UNAUTHORIZED, command, "Not authenticated");
            }
            String needed = perms == Perms.ALL ? "all permissions" : "the permission ADMIN";
            String reason = operator.local()
                    ? "Not authorized. The ACL of the root znode must grant you " + needed + "."
                    : "Not authorized. From another machine, this command needs the super user, or a user whom the ACL"
                            + " of the root znode names and grants " + needed + ".";
            return allowed ? null : failure(HttpResponseStatus.FORBIDDEN, command, reason);
        });
    }

    private static void send(ChannelHandlerContext ctx, Answer answer, boolean headOnly) {
        if (answer.file() != null && !headOnly) {
            sendFile(ctx, answer, answer.file());
            return;
        }
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                answer.status(),
                headOnly ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(answer.body()));
        setHeaders(response, answer, answer.body().length);
        ctx.writeAndFlush(response).addListener(sent -> close(ctx));
    }

    private static void close(ChannelHandlerContext ctx) {
        UploadHandler upload = ctx.pipeline().get(UploadHandler.class);
        if (upload != null && upload.isUploading()) {
            upload.discardAndClose();
        } else {
            ctx.close();
        }
    }

    private static void sendFile(ChannelHandlerContext ctx, Answer answer, Path file) {
        ChunkedNioFile chunks;
        try {
            chunks = new ChunkedNioFile(FileChannel.open(file, StandardOpenOption.READ), CHUNK_BYTES);
        } catch (IOException e) {
            send(ctx, failure(HttpResponseStatus.INTERNAL_SERVER_ERROR, "", "The file cannot be read: " + e), false);
            return;
        }
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, answer.status());
        setHeaders(response, answer, chunks.endOffset());
        ctx.pipeline().addBefore(ctx.name(), null, new ChunkedWriteHandler());
        ctx.write(response);
        ctx.writeAndFlush(new HttpChunkedInput(chunks)).addListener(ChannelFutureListener.CLOSE);
    }

    private static void setHeaders(HttpResponse response, Answer answer, long length) {
        answer.headers().forEach((name, value) -> response.headers().set(name, value));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, answer.type())
                .set(HttpHeaderNames.CONTENT_LENGTH, length)
                .set(HttpHeaderNames.DATE, DateFormatter.format(new Date()))
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, ConsoleFiles.POLICY)
                .set("x-content-type-options", "nosniff");
    }

    /** Answers a request that failed because of a defect. */
    private static void report(ChannelHandlerContext ctx, Throwable failure) {
        Throwable cause = unwrapped(failure);
        LOG.error("HTTP request failed client={}", ctx.channel().remoteAddress(), cause);
        ServerEventLoop.report(ctx, cause);
        send(ctx, failure(HttpResponseStatus.INTERNAL_SERVER_ERROR, "", "The server failed: " + cause), false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("HTTP connection broken client={} cause={}", ctx.channel().remoteAddress(), cause.toString());
        } else {
            LOG.error(
                    "HTTP connection ends by a defect client={}", ctx.channel().remoteAddress(), cause);
            ServerEventLoop.report(ctx, cause);
        }
        ctx.close();
    }
}
