package dev.baton.server.net.http;

import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.server.admin.AdminCommand;
import dev.baton.server.admin.AdminCommand.Access;
import dev.baton.server.admin.AdminCommands;
import dev.baton.server.admin.AdminError;
import dev.baton.server.admin.AdminException;
import dev.baton.server.admin.AdminRequest;
import dev.baton.server.admin.AnswerMemory;
import dev.baton.server.admin.CommandAnswer;
import dev.baton.server.admin.CommandTable;
import dev.baton.server.admin.JsonObject;
import dev.baton.server.admin.Operator;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.net.LocalConnections;
import dev.baton.server.net.ServerEventLoop;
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
import java.util.function.LongSupplier;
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

    /** The timeout for receiving the whole request, so that a slow client cannot hold on to its connection. */
    private static final long REQUEST_SECONDS_MAX = 10;

    /**
     * The timeout for a privileged command, including any snapshot transfer. Long, so the sender gets the real result.
     */
    private static final long COMMAND_SECONDS_MAX = 3_600;

    /** The timeout for sending the whole response. */
    private static final long ANSWER_SECONDS_MAX = 60;

    /** The slowest transfer, 25 kB/s, that keeps extending these timeouts. */
    private static final long BYTES_PER_MILLI_MIN = 25;

    /** Headers added by proxies. A request forwarded by a local proxy does not count as local. */
    private static final List<String> PROXY_HEADERS =
            List.of("forwarded", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip", "via");

    private static final Pattern CONTROL_CHARACTERS = Pattern.compile("\\p{Cntrl}");
    private static final String JSON = "application/json; charset=utf-8";
    private static final String FILE = "application/octet-stream";
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int GZIP_BYTES_MIN = 1 << 10;
    private static final int GZIP_BYTES_MAX = 1 << 20;
    private static final String X509 = "x509";
    // Apache ZooKeeper's exact wording.
    private static final String NO_CREDENTIALS = "Auth info is missing for the command";
    private static final String METRICS = "/metrics";
    private static final String HEALTH = "/health/";

    private final AdminHttpServer server;
    private final boolean metricsOnly;
    private boolean answering;
    private @Nullable Future<?> timer;

    /** Returns the size of the response, or as much of a file as has been sent. */
    private LongSupplier answerBytes = () -> 0;

    /** The bytes for which the timeout has already been extended. */
    private long creditedBytes;

    /** @param metricsOnly whether this port serves only metrics and health checks */
    AdminHttpHandler(AdminHttpServer server, boolean metricsOnly) {
        this.server = server;
        this.metricsOnly = metricsOnly;
    }

    /**
     * An HTTP response with its headers.
     *
     * @param file a file to send instead of {@code body}, or null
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

        /**
         * Returns this response gzipped, unless it is too short to benefit, or so long that health checks would be
         * delayed.
         */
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
        timer = ctx.executor().schedule(() -> closeUnlessTransferring(ctx), seconds, TimeUnit.SECONDS);
    }

    /** Gives a large transfer the time that it needs on a slow link, where a retry would be no faster. */
    private void closeUnlessTransferring(ChannelHandlerContext ctx) {
        UploadHandler upload = ctx.pipeline().get(UploadHandler.class);
        long bytes = answerBytes.getAsLong() + (upload == null ? 0 : upload.copiedBytes());
        long earnedMillis = (bytes - creditedBytes) / BYTES_PER_MILLI_MIN;
        creditedBytes = bytes;
        if (earnedMillis > 0) {
            timer = ctx.executor().schedule(() -> closeUnlessTransferring(ctx), earnedMillis, TimeUnit.MILLISECONDS);
        } else {
            ctx.close();
        }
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
                                send(ctx, withinMemory(ctx, gzip ? made.compressed() : made), headOnly);
                            } else {
                                report(ctx, failure);
                            }
                        },
                        ctx.executor());
    }

    /** Returns the response, or an error response if too many large ones are still unread. */
    private Answer withinMemory(ChannelHandlerContext ctx, Answer answer) {
        AdminHttpServer.Service service = server.service();
        if (service == null) {
            return answer;
        }
        AnswerMemory memory = service.commands().answerMemory();
        int length = answer.body().length;
        if (!memory.reserve(length)) {
            return failure(AdminError.UNAVAILABLE, "", AnswerMemory.BUSY);
        }
        ctx.channel().closeFuture().addListener(closed -> memory.release(length));
        return answer;
    }

    private CompletableFuture<Answer> answer(ChannelHandlerContext ctx, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return done(failure(AdminError.BAD_REQUEST, "", "The request is not valid HTTP, or it is too long."));
        }
        String path;
        Map<String, String> parameters = new HashMap<>();
        try {
            QueryStringDecoder uri = new QueryStringDecoder(request.uri());
            path = uri.path();
            uri.parameters().forEach((name, values) -> parameters.put(name, values.get(0)));
        } catch (IllegalArgumentException e) {
            return done(failure(AdminError.BAD_REQUEST, "", "Invalid request URI: " + e.getMessage()));
        }
        return route(ctx, request, path, parameters);
    }

    private static CompletableFuture<Answer> done(Answer answer) {
        return CompletableFuture.completedFuture(answer);
    }

    private static Answer failure(AdminError error, String command, String message) {
        return Answer.json(
                HttpResponseStatus.valueOf(error.status()),
                new JsonObject().with("command", command).with("error", message).with(AdminError.FIELD, error.label()));
    }

    private CompletableFuture<Answer> route(
            ChannelHandlerContext ctx, FullHttpRequest request, String path, Map<String, String> parameters) {
        AdminHttpServer.Service service = server.service();
        if (path.startsWith(HEALTH)) {
            return health(path.substring(HEALTH.length()), service);
        }
        // Don't treat ruok as a health probe if it is addressed to another member. Anyone could otherwise use up the
        // capacity for relaying commands between members, which operators need.
        boolean probe = path.equals(server.commandPath() + "/ruok") && !parameters.containsKey("member");
        if (!metricsOnly && server.acceptsOnlyProbes(ctx.channel()) && !probe) {
            return done(failure(
                    AdminError.PROBES_ONLY,
                    "",
                    "At this address the server answers only ruok and the health checks. Use localhost, or set"
                            + " admin.serverAddress=0.0.0.0."));
        }
        if (ConsoleFiles.owns(path) && !metricsOnly) {
            ConsoleFiles.File file = server.console().find(path);
            return done(
                    file == null
                            ? failure(AdminError.NOT_FOUND, "", "No resource exists at " + path + ".")
                            : new Answer(HttpResponseStatus.OK, file.type(), file.content()));
        }
        boolean isCommand = path.startsWith(server.commandPath() + "/") && !metricsOnly;
        if (!isCommand && !path.equals(METRICS)) {
            return path.equals(server.commandPath()) && !metricsOnly
                    ? done(list())
                    : done(failure(AdminError.NOT_FOUND, "", "No resource exists at " + path + "."));
        }
        if (service == null) {
            return done(failure(AdminError.UNAVAILABLE, "", "The server is still reading its data."));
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
                return done(
                        failure(AdminError.NOT_FOUND, "", "Expected /health/live, /health/ready or /health/started."));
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
            return done(failure(AdminError.UNKNOWN_COMMAND, name, "Unknown command: " + name));
        }
        Access access = command.access();
        // Allow both GET and POST for a download, because tools for Apache ZooKeeper use GET for it.
        boolean both = access == Access.EXPORT;
        if (!both && access.isCritical() != request.method().equals(HttpMethod.POST)) {
            String allowed = access.isCritical() ? "POST" : "GET";
            return done(failure(
                    AdminError.WRONG_METHOD, command.name(), "This command requires the " + allowed + " method."));
        }
        String foreign = access == Access.OPEN
                ? null
                : server.webPages()
                        .problemOf(
                                request.headers().get(HttpHeaderNames.ORIGIN),
                                request.headers().get(WebPages.FETCH_SITE),
                                request.headers().get(HttpHeaderNames.HOST, ""),
                                request.method().equals(HttpMethod.POST));
        // Monitoring tools ask for details under any host name. Such a request only loses the rights of a local one.
        if (foreign != null && access != Access.DETAILS) {
            return done(failure(AdminError.CROSS_SITE, command.name(), foreign));
        }
        UploadHandler upload = ctx.pipeline().get(UploadHandler.class);
        AdminRequest sent = new AdminRequest(
                parameters,
                operator(ctx, request, foreign != null),
                upload.isUploading() ? upload : null,
                ctx.channel()::isActive);
        boolean free = access.perms() == 0
                || access == Access.SESSIONS && sent.operator().local();
        return free ? run(ctx, commands, command, sent) : runAuthorized(ctx, commands, command, sent);
    }

    private static CompletableFuture<Answer> run(
            ChannelHandlerContext ctx, AdminCommands commands, AdminCommand<?> command, AdminRequest sent) {
        return commands.run(command, sent, ctx.executor())
                .thenApply(answer -> Answer.of(command.name(), answer))
                .exceptionally(failure -> refusal(command.name(), failure));
    }

    /** Executes a command if the operator has the required permissions. */
    private CompletableFuture<Answer> runAuthorized(
            ChannelHandlerContext ctx, AdminCommands commands, AdminCommand<?> command, AdminRequest sent) {
        return refusalOf(sent.operator(), commands, command)
                .thenComposeAsync(
                        refusal -> {
                            if (refusal != null) {
                                commands.audit(command, sent, false);
                                return done(refusal);
                            }
                            if (!server.keep(ctx.channel())) {
                                String error = "The server is busy with other operators' commands. Try again later.";
                                return done(failure(AdminError.UNAVAILABLE, command.name(), error));
                            }
                            closeAfter(ctx, COMMAND_SECONDS_MAX);
                            return command.access().isCritical()
                                    ? runReported(ctx, commands, command, sent)
                                    : run(ctx, commands, command, sent);
                        },
                        ctx.executor());
    }

    /** Executes a command and records it in the server log and the audit log. */
    private static CompletableFuture<Answer> runReported(
            ChannelHandlerContext ctx, AdminCommands commands, AdminCommand<?> command, AdminRequest sent) {
        String shown = CONTROL_CHARACTERS.matcher(sent.parameters().toString()).replaceAll("?");
        LOG.info("operator command={} parameters={} client={}", command.name(), shown, remote(ctx));
        return run(ctx, commands, command, sent)
                .whenComplete((answer, failure) -> commands.audit(
                        command, sent, answer != null && answer.status().equals(HttpResponseStatus.OK)));
    }

    /** Unwraps the exception thrown by a future's stage. */
    private static Throwable unwrapped(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
        return cause == null ? failure : cause;
    }

    private static Answer refusal(String command, Throwable failure) {
        Throwable cause = unwrapped(failure);
        if (cause instanceof AdminException refusal) {
            return failure(refusal.error(), command, String.valueOf(refusal.getMessage()));
        }
        throw new CompletionException(cause);
    }

    private static InetSocketAddress remote(ChannelHandlerContext ctx) {
        return (InetSocketAddress) ctx.channel().remoteAddress();
    }

    /**
     * Returns the sender of a request. The {@code Authorization} header uses Apache ZooKeeper's format: the scheme, a
     * space, and what a client would send in an auth packet.
     */
    private static Operator operator(ChannelHandlerContext ctx, FullHttpRequest request, boolean foreign) {
        List<AclId> proved = AdminTlsPort.identities(ctx.channel());
        // With a client certificate, the Authorization header is optional and defaults to the x509 scheme. Append the
        // space that follows the scheme name, because Netty's decoder strips trailing whitespace.
        String sent = request.headers().get(HttpHeaderNames.AUTHORIZATION, proved.isEmpty() ? "" : X509);
        String header = sent.equals(X509) ? X509 + " " : sent;
        int space = Math.max(0, header.indexOf(' '));
        byte[] proof = HeaderText.toUtf8(header.substring(space).strip());
        InetAddress sender = remote(ctx).getAddress();
        boolean local = !foreign
                && LocalConnections.isLocal(ctx.channel())
                && PROXY_HEADERS.stream().noneMatch(request.headers()::contains);
        return new Operator(IpAddress.of(sender.getAddress()), local, proved, header.substring(0, space), proof);
    }

    /** Returns the error response, or null if the operator is permitted to run the command. */
    private static CompletableFuture<@Nullable Answer> refusalOf(
            Operator operator, AdminCommands commands, AdminCommand<?> asked) {
        String command = asked.name();
        int perms = asked.access().perms();
        boolean anonymous = operator.scheme().isEmpty();
        // Require an Authorization header for snapshot transfers even if the ACL allows them for anyone. Otherwise a
        // link on a web page, or a URL that a local program is tricked into fetching, could start one.
        if (anonymous && (asked.access() == Access.EXPORT || asked.access() == Access.IMPORT)) {
            return CompletableFuture.completedFuture(failure(AdminError.UNAUTHORIZED, command, NO_CREDENTIALS));
        }
        return commands.hasPermissions(perms, operator).handle((allowed, unauthenticated) -> {
            if (unauthenticated != null) {
                return refusal(command, unauthenticated);
            }
            if (allowed) {
                return null;
            }
            String needed = perms == Perms.ALL ? "all permissions" : "the ADMIN permission";
            String reason = operator.local()
                    ? "The ACL of the root znode must grant you " + needed + "."
                    : "From another machine, or at an address other than localhost, this command requires the super"
                            + " user or, if the server has protectRoot=true, a user to whom the ACL of the root znode explicitly grants "
                            + needed + ".";
            return anonymous
                    ? failure(AdminError.UNAUTHORIZED, command, NO_CREDENTIALS + ". " + reason)
                    : failure(AdminError.FORBIDDEN, command, "Not authorized. " + reason);
        });
    }

    private void send(ChannelHandlerContext ctx, Answer answer, boolean headOnly) {
        if (answer.file() != null && !headOnly) {
            sendFile(ctx, answer, answer.file());
            return;
        }
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                answer.status(),
                headOnly ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(answer.body()));
        int length = answer.body().length;
        answerBytes = () -> length;
        setHeaders(response, answer, length);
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

    private void sendFile(ChannelHandlerContext ctx, Answer answer, Path file) {
        ChunkedNioFile chunks;
        try {
            chunks = new ChunkedNioFile(FileChannel.open(file, StandardOpenOption.READ), CHUNK_BYTES);
        } catch (IOException e) {
            send(ctx, failure(AdminError.FAILED, "", "The file cannot be read: " + e), false);
            return;
        }
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, answer.status());
        answerBytes = chunks::progress;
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

    /** Responds to a request that failed because of an internal error. */
    private void report(ChannelHandlerContext ctx, Throwable failure) {
        Throwable cause = unwrapped(failure);
        LOG.error("HTTP request failed client={}", ctx.channel().remoteAddress(), cause);
        ServerEventLoop.report(ctx, cause);
        send(ctx, failure(AdminError.FAILED, "", "The server failed: " + cause), false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("HTTP connection broken client={} cause={}", ctx.channel().remoteAddress(), cause.toString());
        } else {
            LOG.error(
                    "closing the HTTP connection after an internal error client={}",
                    ctx.channel().remoteAddress(),
                    cause);
            ServerEventLoop.report(ctx, cause);
        }
        ctx.close();
    }
}
