package dev.baton.server.net.client;

import dev.baton.server.admin.AnswerMemory;
import dev.baton.server.auth.CheckedProof;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.auth.ProviderAnswer;
import dev.baton.server.driver.ServerDriver;
import dev.baton.server.health.Limit;
import dev.baton.server.net.FrameBuffer;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.sasl.SaslExchange;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Sasl;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.FrameLimits;
import dev.baton.wire.session.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles one connection: it splits the received bytes into frames, decodes them, and passes the requests to the state
 * machine. A connection can begin with a four-letter word instead of a frame. Otherwise the first frame is the session
 * request, and the client must complete it before a timeout.
 */
final class ClientHandler extends ChannelInboundHandlerAdapter implements RequestMemory.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(ClientHandler.class);
    private static final byte[] NO_BYTES = new byte[0];

    /** How much the server reads from a connection without a reservation while the request backlog is full. */
    private static final int UNRESERVED_BYTES = 1 << 10;

    private enum State {
        FIRST_BYTES,
        HANDSHAKE,
        /** The session request has been read, and waits until the socket has been polled again. */
        CONNECTING,
        OPEN,
        /** The server is answering a four-letter word, and ignores further input. */
        WORD,
        /** The server is closing the connection. With TLS, bytes can still arrive. */
        REFUSED
    }

    private final SocketClientChannel channel;
    private final ClientAcceptor acceptor;
    private final ServerDriver driver;
    private final WireReader reader = new WireReader(NO_BYTES);
    private final FrameBuffer frames = new FrameBuffer();
    private State state = State.FIRST_BYTES;
    private final long handshakeMillis;
    private final @Nullable RefusalReason probeOnly;
    private final @Nullable SaslExchange sasl;
    private @Nullable Future<?> handshakeTimer;
    private boolean progressWatched;
    private boolean drainScheduled;

    /** Whether the next frame waits for room in the connection's queue, for memory, or for its turn to be decoded. */
    private boolean frameWaits;

    /** Whether memory has been requested for the next frame. */
    private boolean frameReserved;

    /** The size of the last incomplete frame, including its length field. */
    private int incompleteBytes;

    /** The part of {@link #incompleteBytes} that has yet to be read. */
    private int missingBytes;

    /** The bytes that the current read loop has delivered after the server stopped reading. */
    private int unwantedBytes;

    /** The session that the client has asked to resume, or 0. */
    private long resumedSessionId;

    /** Whether a credential check is queued or running. */
    private boolean checking;

    /** The timeout for the running credential check. */
    private @Nullable Future<?> checkTimer;

    /**
     * @param handshakeMillis the time left to receive the first frame
     * @param probeOnly the reason to refuse a session request, or null to accept it
     */
    ClientHandler(
            SocketClientChannel channel,
            ClientAcceptor acceptor,
            long handshakeMillis,
            @Nullable RefusalReason probeOnly) {
        this.channel = channel;
        this.acceptor = acceptor;
        this.driver = acceptor.driver();
        this.handshakeMillis = handshakeMillis;
        this.probeOnly = probeOnly;
        this.sasl = acceptor.saslExchange();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        handshakeTimer = ctx.executor()
                .schedule(() -> refuse(RefusalReason.HANDSHAKE_TIMEOUT), handshakeMillis, TimeUnit.MILLISECONDS);
        // Netty reports a closed connection only after it has read all other sockets, which is too late to release the
        // buffers if many close together.
        ctx.channel().closeFuture().addListener(closed -> frames.release());
        driver.input(server -> server.opened(channel));
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        endHandshake();
        channel.onClosed();
        // Release the buffer now, since pending timers can keep this handler reachable for a minute.
        frames.release();
        acceptor.requestMemory().release(this);
        if (checkTimer != null) {
            checkTimer.cancel(false);
        }
        if (!channel.isEnding()) {
            acceptor.dropped();
        }
        driver.input(server -> server.closed(channel));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf read = (ByteBuf) message;
        try {
            if (channel.isEnding() || state == State.WORD || state == State.REFUSED) {
                return;
            }
            if (unwantedBytes > 2 * LimitedReadAllocator.READ_BYTES_MAX) {
                // Once the client has closed its socket, epoll delivers all remaining bytes although the server has
                // stopped reading. They would bypass every memory limit, and nobody is waiting for the replies.
                state = State.REFUSED;
                frames.clear();
                ctx.close();
                return;
            }
            unwantedBytes += ctx.channel().config().isAutoRead() ? 0 : read.readableBytes();
            acceptor.received(read.readableBytes());
            if (frameReserved) {
                acceptor.requestMemory().received(this, read.readableBytes());
            }
            frames.accept(read, acceptor.sharedArray(), incompleteBytes);
        } finally {
            read.release();
        }
        takeFrames();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        unwantedBytes = 0;
        ctx.fireChannelReadComplete();
    }

    /** Returns the most bytes that the next socket read may deliver. */
    int readBytesMax() {
        if (!channel.isBacklogFull()) {
            return LimitedReadAllocator.READ_BYTES_MAX;
        }
        return UNRESERVED_BYTES + (frameReserved && !frameWaits ? missingBytes : 0);
    }

    private void takeFrames() {
        decodeFrames();
        missingBytes = Math.max(0, incompleteBytes - frames.readable());
        frames.keepRest();
        int reservedBytes = frameReserved && !frameWaits ? incompleteBytes : 0;
        channel.setBufferedBytes(Math.max(0, frames.keptBytes() - reservedBytes));
        // Keep reading a little while later frames have to wait, to notice if the client leaves.
        channel.holdInput(frameWaits || awaitsLogin() && frames.keptBytes() > UNRESERVED_BYTES);
    }

    private boolean awaitsLogin() {
        return state == State.CONNECTING || checking;
    }

    private void decodeFrames() {
        while (!channel.isEnding() && state != State.WORD && !awaitsLogin() && !frameWaits) {
            if (channel.isQueueFull()) {
                frameWaits = true;
                channel.awaitResume(this::continueFrame);
                return;
            }
            if (!frameReserved) {
                // The previous request is no longer queued, or it fits into the backlog.
                acceptor.requestMemory().release(this);
            }
            if (frames.readable() < FrameLimits.LENGTH_BYTES) {
                return;
            }
            int length = frames.peekInt();
            if (state == State.FIRST_BYTES && fourLetterWord(length)) {
                return;
            }
            if (probeOnly != null) {
                refuse(probeOnly);
                return;
            }
            if (length <= 0 || length > acceptor.limits().frameBytesMax()) {
                // Before the handshake, an impossible length is most likely another protocol, such as HTTP.
                if (length > 0 && state == State.OPEN) {
                    driver.input(server -> server.limitRefused(Limit.REQUEST_SIZE));
                }
                refuse(RefusalReason.BAD_LENGTH);
                return;
            }
            boolean incomplete = frames.readable() < FrameLimits.LENGTH_BYTES + length;
            boolean needsMemory = length >= LargeFrameGate.LARGE_BYTES
                    || incomplete && length > UNRESERVED_BYTES && channel.isBacklogFull();
            if (needsMemory && !frameReserved) {
                frameReserved = true;
                if (!acceptor.requestMemory().reserve(this, length)) {
                    frameWaits = true;
                    return;
                }
            }
            if (incomplete) {
                incompleteBytes = FrameLimits.LENGTH_BYTES + length;
                return;
            }
            if (!acceptor.largeFrames().tryPass(length)) {
                frameWaits = true;
                acceptor.largeFrames().await(this::continueFrame);
                return;
            }
            frameReserved = false;
            frames.skip(FrameLimits.LENGTH_BYTES);
            reader.reset(frames.array(), frames.position(), length);
            frames.skip(length);
            frame(length);
            // Drop the reader's reference to the array, or each connection would keep its last large frame in memory.
            reader.reset(NO_BYTES, 0, 0);
        }
    }

    @Override
    public IpAddress address() {
        return channel.peer().address();
    }

    @Override
    public boolean waitsForClient() {
        return channel.isPaused() ? !channel.channel().isWritable() : !frameWaits && !awaitsLogin();
    }

    @Override
    public void reserved() {
        continueFrame();
    }

    @Override
    public void keepAlive() {
        driver.input(server -> server.heldBack(channel));
    }

    @Override
    public void evict() {
        refuse(RefusalReason.STALLED);
    }

    private void continueFrame() {
        frameWaits = false;
        if (!channel.isEnding() && channel.channel().isActive()) {
            takeKeptFrames();
        }
    }

    private void takeKeptFrames() {
        frames.accept(Unpooled.EMPTY_BUFFER, acceptor.sharedArray());
        takeFrames();
    }

    private void frame(int length) {
        if (state != State.OPEN) {
            handshake();
        } else if (length < RequestHeader.BYTES) {
            refuse(RefusalReason.BAD_FRAME);
        } else {
            request(reader.readInt(), reader.readInt(), length);
        }
    }

    private void handshake() {
        ConnectRequest request;
        try {
            request = ConnectRequest.read(reader);
        } catch (MalformedRecordException e) {
            refuse(RefusalReason.BAD_FRAME);
            return;
        }
        endHandshake();
        state = State.CONNECTING;
        resumedSessionId = request.sessionId();
        // A server that wakes from a pause finds requests whose clients have moved on, and must not take their sessions
        // back. The end of the stream is right behind such a request, so look at the socket once more. A timer that a
        // task sets runs only after the next poll.
        EventLoop loop = channel.channel().eventLoop();
        loop.execute(() -> loop.schedule(() -> connect(request), 1, TimeUnit.NANOSECONDS));
    }

    private void connect(ConnectRequest request) {
        if (state == State.CONNECTING
                && !channel.isEnding()
                && channel.channel().isActive()) {
            state = State.OPEN;
            driver.input(server -> server.connect(channel, request));
            takeKeptFrames();
        }
    }

    private void request(int xid, int type, int length) {
        OpRequest request = decode(OpCode.of(type));
        if (request == null) {
            driver.input(server -> server.malformed(channel, xid, type));
        } else if (sasl != null && request instanceof Sasl.Request step) {
            check(xid, () -> sasl.step(step.token()));
        } else if (request instanceof Auth.Request auth && acceptor.providerOf(auth.scheme()) != null) {
            InetAddress client = channel.channel().remoteAddress().getAddress();
            check(xid, () -> answerOfProvider(auth, client));
        } else {
            driver.input(server -> server.request(channel, xid, request, length));
        }
    }

    /**
     * Decodes the request from the rest of the frame. Returns null if its operation is unknown or its body is
     * malformed.
     */
    private @Nullable OpRequest decode(@Nullable OpCode op) {
        try {
            return op == null ? null : op.decodeRequest(reader);
        } catch (MalformedRecordException e) {
            LOG.debug("request cannot be decoded op={} client={} cause={}", op, channel.peer(), e.getMessage());
            return null;
        }
    }

    private ProviderAnswer answerOfProvider(Auth.Request auth, InetAddress client) {
        CredentialCheck provider = Objects.requireNonNull(acceptor.providerOf(auth.scheme()));
        byte[] credentials = auth.auth() == null ? new byte[0] : auth.auth();
        return new ProviderAnswer(auth.scheme(), provider.check(client, credentials));
    }

    /** Checks credentials on another thread. The client's later frames wait, since they may depend on its identity. */
    private void check(int xid, Supplier<? extends CheckedProof> proof) {
        checking = true;
        Object owner = resumedSessionId == 0 ? this : resumedSessionId;
        acceptor.proofWorkers()
                .check(channel.channel(), owner, this::startCheckTimer, proof, result -> checked(xid, result));
    }

    /** The wait for a worker does not count, since a client that is cut off would only queue the same check again. */
    private void startCheckTimer() {
        checkTimer = channel.channel()
                .eventLoop()
                .schedule(
                        () -> refuse(RefusalReason.HANDSHAKE_TIMEOUT),
                        acceptor.limits().handshakeMillis(),
                        TimeUnit.MILLISECONDS);
    }

    private void checked(int xid, CheckedProof proof) {
        checking = false;
        if (checkTimer != null) {
            checkTimer.cancel(false);
            checkTimer = null;
        }
        if (channel.isEnding() || !channel.channel().isActive()) {
            return;
        }
        driver.input(server -> server.checked(channel, xid, proof));
        takeKeptFrames();
    }

    private boolean fourLetterWord(int firstBytes) {
        state = State.HANDSHAKE;
        CompletableFuture<String> answer = acceptor.words().answer(firstBytes);
        if (answer == null) {
            return false;
        }
        state = State.WORD;
        channel.answerAfterEndOfInput();
        frames.clear();
        answer.whenComplete((text, failure) -> {
            endHandshake();
            if (failure == null) {
                sendAnswer(text.getBytes(StandardCharsets.UTF_8));
            } else {
                LOG.error("four-letter word failed client={}", channel.peer(), failure);
                channel.channel().close();
            }
        });
        return true;
    }

    private void sendAnswer(byte[] answer) {
        AnswerMemory memory = acceptor.words().answerMemory();
        int length = answer.length;
        if (memory.reserve(length)) {
            channel.channel().closeFuture().addListener(closed -> memory.release(length));
            channel.answerAndEnd(answer);
        } else {
            channel.answerAndEnd((AnswerMemory.BUSY + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private void endHandshake() {
        acceptor.keep(channel.channel());
        if (handshakeTimer != null) {
            handshakeTimer.cancel(false);
            handshakeTimer = null;
        }
    }

    private void refuse(RefusalReason reason) {
        state = State.REFUSED;
        acceptor.refusals().add(reason, channel.peer());
        frames.clear();
        channel.channel().close();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            channel.flush();
            reportDrained(ctx);
        } else if (!progressWatched) {
            progressWatched = true;
            watchProgress(ctx);
        }
    }

    /**
     * Tells the state machine that the client can take more output. This uses a timer, because with a plain task a fast
     * client could keep the event loop busy while other sockets wait.
     */
    private void reportDrained(ChannelHandlerContext ctx) {
        if (!drainScheduled) {
            drainScheduled = true;
            Runnable report = () -> {
                drainScheduled = false;
                driver.input(server -> server.drained(channel));
            };
            ctx.executor().schedule(report, 1, TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Closes the connection if the client reads nothing for a long time. Otherwise the unsent bytes would stay in
     * memory forever.
     */
    private void watchProgress(ChannelHandlerContext ctx) {
        long before = channel.progress();
        ctx.executor()
                .schedule(() -> checkProgress(ctx, before), acceptor.limits().stalledMillis(), TimeUnit.MILLISECONDS);
    }

    private void checkProgress(ChannelHandlerContext ctx, long before) {
        if (!ctx.channel().isActive() || ctx.channel().isWritable()) {
            progressWatched = false;
        } else if (channel.progress() <= before) {
            refuse(RefusalReason.STALLED);
        } else {
            watchProgress(ctx);
        }
    }

    /** Handles a TLS shutdown, which also closes the connection, and the end of input after a four-letter word. */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslCloseCompletionEvent && state != State.WORD) {
            ctx.close();
        } else if (event instanceof ChannelInputShutdownEvent) {
            channel.closeIfShutDown();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
            LOG.debug("connection broken client={} cause={}", channel.peer(), cause.toString());
        } else {
            ServerEventLoop.report(ctx, cause);
            LOG.error("closing the connection after an internal error client={}", channel.peer(), cause);
        }
        ctx.close();
    }
}
