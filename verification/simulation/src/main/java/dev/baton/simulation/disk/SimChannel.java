package dev.baton.simulation.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/** An open file of a simulated disk. */
final class SimChannel extends FileChannel {
    private final SimFiles disk;
    private final SimFile file;
    private long position;

    SimChannel(SimFiles disk, SimFile file) {
        this.disk = disk;
        this.file = file;
    }

    private SimFile file() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
        return file;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int count = read(target, position);
        position += Math.max(0, count);
        return count;
    }

    @Override
    public int read(ByteBuffer target, long at) throws IOException {
        return file().read(target, Math.toIntExact(at));
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        int count = write(source, position);
        position += count;
        return count;
    }

    @Override
    public int write(ByteBuffer source, long at) throws IOException {
        int count = disk.beforeWrite(source.remaining());
        file().write(source, Math.toIntExact(at), count);
        return count;
    }

    @Override
    public long transferTo(long at, long count, WritableByteChannel target) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(count));
        read(bytes, at);
        return target.write(bytes.flip());
    }

    @Override
    public void force(boolean metaData) throws IOException {
        disk.beforeSync();
        file().sync();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        disk.beforeChange();
        file().truncate(Math.toIntExact(size));
        position = Math.min(position, size);
        return this;
    }

    @Override
    public long size() throws IOException {
        return file().size();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public FileChannel position(long newPosition) {
        position = newPosition;
        return this;
    }

    @Override
    protected void implCloseChannel() {
        // Closing does not sync.
    }

    // ---- The storage does not use these methods. ----

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long at, long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long at, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long at, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }
}
