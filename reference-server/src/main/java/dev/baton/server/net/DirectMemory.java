package dev.baton.server.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.stream.Stream;

/** Measures the memory of network buffers. Netty allocates it outside the heap, where the JVM need not count it. */
public final class DirectMemory {
    private DirectMemory() {}

    /** Returns the bytes that Netty's allocators hold in this process, including what their pools keep for reuse. */
    public static long usedBytes() {
        // A system property can make the default allocator one of the other two.
        return Stream.of(ByteBufAllocator.DEFAULT, PooledByteBufAllocator.DEFAULT, UnpooledByteBufAllocator.DEFAULT)
                .distinct()
                .mapToLong(allocator ->
                        ((ByteBufAllocatorMetricProvider) allocator).metric().usedDirectMemory())
                .sum();
    }
}
