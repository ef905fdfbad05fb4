package dev.baton.server.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;

/**
 * A file channel that consults a simulated disk before each write and sync. Tests use it for disks that are full, hang
 * or fail.
 */
final class CheckedChannel extends FileChannel {
    private final FileChannel real;
    private final Disk disk;

    /** Decides what happens to the writes and syncs of all files of a server. */
    interface Disk {
        /** Returns how many of these bytes the disk accepts, at least one. */
        int beforeWrite(int byteCount) throws IOException;

        void beforeSync() throws IOException;

        default FileOpener opener() {
            return (path, options) -> new CheckedChannel(FileChannel.open(path, options), this);
        }
    }

    private CheckedChannel(FileChannel real, Disk disk) {
        this.real = real;
        this.disk = disk;
    }

    @Override
    public int write(ByteBuffer src) throws IOException {
        ByteBuffer part = accepted(src);
        int written = real.write(part);
        src.position(src.position() + written);
        return written;
    }

    /** Returns the part of the bytes that the disk accepts now. */
    private ByteBuffer accepted(ByteBuffer src) throws IOException {
        int count = disk.beforeWrite(src.remaining());
        ByteBuffer part = src.duplicate();
        part.limit(src.position() + count);
        return part;
    }

    @Override
    public void force(boolean metaData) throws IOException {
        disk.beforeSync();
        real.force(metaData);
    }

    @Override
    public int read(ByteBuffer dst) throws IOException {
        return real.read(dst);
    }

    @Override
    public long read(ByteBuffer[] dsts, int offset, int length) throws IOException {
        return real.read(dsts, offset, length);
    }

    @Override
    public long write(ByteBuffer[] srcs, int offset, int length) throws IOException {
        throw new UnsupportedOperationException();
    }

    @Override
    public long position() throws IOException {
        return real.position();
    }

    @Override
    public FileChannel position(long newPosition) throws IOException {
        real.position(newPosition);
        return this;
    }

    @Override
    public long size() throws IOException {
        return real.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        real.truncate(size);
        return this;
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel src, long position, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int read(ByteBuffer dst, long position) throws IOException {
        return real.read(dst, position);
    }

    @Override
    public int write(ByteBuffer src, long position) throws IOException {
        int written = real.write(accepted(src), position);
        src.position(src.position() + written);
        return written;
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void implCloseChannel() throws IOException {
        real.close();
    }
}
