package dev.baton.server.net.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Sizes the socket reads of one connection by its traffic, up to a limit that can change for each read. Bytes that are
 * not read stay in the kernel, where TCP flow control slows the client down.
 */
@SuppressWarnings("deprecation") // Netty deprecates Handle, but its allocators still have to return one
final class LimitedReadAllocator extends AdaptiveRecvByteBufAllocator {
    static final int READ_BYTES_MAX = 64 << 10;
    private static final int READ_BYTES_MIN = 512;
    private static final int READ_BYTES_START = 8 << 10;

    private IntSupplier limit = () -> READ_BYTES_MAX;

    LimitedReadAllocator() {
        super(READ_BYTES_MIN, READ_BYTES_START, READ_BYTES_MAX);
        maxMessagesPerRead(1);
    }

    void limitTo(IntSupplier bytes) {
        limit = bytes;
    }

    @Override
    public Handle newHandle() {
        return new LimitedHandle(super.newHandle());
    }

    private final class LimitedHandle extends DelegatingHandle implements ExtendedHandle {
        LimitedHandle(Handle adaptive) {
            super(adaptive);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(Math.min(guess(), limit.getAsInt()));
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return ((ExtendedHandle) delegate()).continueReading(maybeMoreData);
        }
    }
}
