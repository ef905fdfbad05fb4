package dev.baton.server.net.http;

import dev.baton.server.admin.AdminCommand;
import dev.baton.server.admin.AdminException;
import dev.baton.server.admin.CommandTable;
import dev.baton.server.admin.RequestBody;
import dev.baton.server.storage.SnapshotReceiver;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpMessage;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams the body of an upload to its command. Other bodies are short, and the next handler aggregates them. The
 * command reads the body only after the server has checked the operator's permissions. Until then, the body stays in
 * the connection.
 */
final class UploadHandler extends ChannelInboundHandlerAdapter implements RequestBody {
    /** The upload pauses while more than this many bytes are waiting to be written. */
    private static final long PENDING_BYTES_MAX = 16L << 20;

    private static final long RETRY_MILLIS = 5;

    /**
     * How long to discard a body that no command reads. A client may not read the response until it has sent
     * everything.
     */
    private static final long DISCARD_SECONDS_MAX = 10;

    /** The destination of the upload. */
    private record Copy(
            SnapshotReceiver target, LongSupplier pendingBytes, long bytesMax, CompletableFuture<Void> done) {}

    private final String commandPath;
    private final Queue<HttpContent> held = new ArrayDeque<>();
    private @Nullable ChannelHandlerContext context;
    private @Nullable Copy copy;
    private boolean uploading;
    private boolean continueExpected;

    /** Whether the rest of the body is being discarded. */
    private boolean discards;

    /** Whether the response has been sent, so that the connection closes once the body has been read. */
    private boolean answered;

    private boolean complete;
    private long copiedBytes;

    UploadHandler(String commandPath) {
        this.commandPath = commandPath;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    /** Returns whether the request has a body that the next handler does not receive. */
    boolean isUploading() {
        return uploading;
    }

    /** Returns how much of the body has been passed to the command. */
    long copiedBytes() {
        return copiedBytes;
    }

    private boolean isUpload(HttpRequest request) {
        String path = request.uri().split("[?]", 2)[0];
        AdminCommand<?> command =
                path.startsWith(commandPath + "/") ? CommandTable.find(path.substring(commandPath.length() + 1)) : null;
        return command != null
                && command.access() == AdminCommand.Access.IMPORT
                && request.method().equals(HttpMethod.POST);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (uploading) {
            if (message instanceof HttpContent content) {
                take(ctx, content);
            } else {
                ReferenceCountUtil.release(message);
            }
        } else if (message instanceof HttpRequest request
                && !(message instanceof FullHttpMessage)
                && request.decoderResult().isSuccess()
                && isUpload(request)) {
            uploading = true;
            continueExpected = HttpUtil.is100ContinueExpected(request);
            ctx.channel().config().setAutoRead(false);
            ctx.fireChannelRead(new DefaultFullHttpRequest(
                    request.protocolVersion(),
                    request.method(),
                    request.uri(),
                    Unpooled.EMPTY_BUFFER,
                    request.headers(),
                    EmptyHttpHeaders.INSTANCE));
        } else {
            ctx.fireChannelRead(message);
        }
    }

    private void take(ChannelHandlerContext ctx, HttpContent content) {
        Copy running = copy;
        if (running == null && !discards) {
            held.add(content);
            return;
        }
        try {
            boolean last = content instanceof LastHttpContent;
            if (running != null) {
                write(ctx, running, content, last);
            }
            complete |= last;
            if (last && answered) {
                ctx.close();
            }
        } finally {
            content.release();
        }
    }

    private void write(ChannelHandlerContext ctx, Copy running, HttpContent content, boolean last) {
        byte[] bytes = ByteBufUtil.getBytes(content.content());
        copiedBytes += bytes.length;
        if (copiedBytes > running.bytesMax()) {
            end(
                    running,
                    AdminException.tooLarge("The server has no space for more than " + running.bytesMax()
                            + " bytes. Its data is unchanged."));
            return;
        }
        if (content.decoderResult().isFailure()) {
            end(running, AdminException.badRequest("The body of the request is not valid HTTP."));
            return;
        }
        running.target().write(bytes, 0, bytes.length);
        if (last) {
            end(running, null);
        } else if (running.pendingBytes().getAsLong() > PENDING_BYTES_MAX) {
            ctx.channel().config().setAutoRead(false);
            awaitDisk(ctx, running);
        }
    }

    private void awaitDisk(ChannelHandlerContext ctx, Copy running) {
        ctx.executor()
                .schedule(
                        () -> {
                            if (running.pendingBytes().getAsLong() > PENDING_BYTES_MAX) {
                                awaitDisk(ctx, running);
                            } else {
                                ctx.channel().config().setAutoRead(true);
                            }
                        },
                        RETRY_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private void end(Copy running, @Nullable AdminException failure) {
        copy = null;
        discards = failure != null;
        if (failure == null) {
            running.done().complete(null);
        } else {
            running.done().completeExceptionally(failure);
        }
    }

    @Override
    public CompletableFuture<Void> copyTo(SnapshotReceiver target, LongSupplier pendingBytes, long bytesMax) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        ChannelHandlerContext ctx =
                Objects.requireNonNull(context, "the upload handler has not been added to a channel");
        ctx.executor().execute(() -> begin(ctx, new Copy(target, pendingBytes, bytesMax, done)));
        return done;
    }

    private void begin(ChannelHandlerContext ctx, Copy next) {
        if (!ctx.channel().isActive()) {
            next.done().completeExceptionally(closed());
            return;
        }
        copy = next;
        if (continueExpected) {
            ctx.writeAndFlush(new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE, Unpooled.EMPTY_BUFFER));
        }
        drain(ctx);
        ctx.channel().config().setAutoRead(true);
    }

    private void drain(ChannelHandlerContext ctx) {
        for (HttpContent content = held.poll(); content != null; content = held.poll()) {
            take(ctx, content);
        }
    }

    /** Closes the connection when the client has sent the rest of a body that no command reads. */
    void discardAndClose() {
        ChannelHandlerContext ctx =
                Objects.requireNonNull(context, "the upload handler has not been added to a channel");
        if (complete || continueExpected && copy == null && copiedBytes == 0) {
            ctx.close();
            return;
        }
        discards = true;
        answered = true;
        ctx.executor().schedule(() -> ctx.close(), DISCARD_SECONDS_MAX, TimeUnit.SECONDS);
        drain(ctx);
        ctx.channel().config().setAutoRead(true);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        held.forEach(HttpContent::release);
        held.clear();
        Copy running = copy;
        if (running != null) {
            end(running, closed());
        }
        ctx.fireChannelInactive();
    }

    private static AdminException closed() {
        return AdminException.badRequest("The client closed the connection before sending the whole body.");
    }
}
