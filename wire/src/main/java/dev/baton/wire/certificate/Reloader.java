package dev.baton.wire.certificate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches what is built from key and certificate files, and rebuilds it when a file changes. It follows symbolic links on
 * every call, because Kubernetes updates a Secret volume by replacing a link to a directory.
 *
 * <p>If changed files are unusable, for example half written, the previous value stays in use and each call tries
 * again. This class is thread-safe and holds no lock, so concurrent callers may each read the changed files.
 *
 * @param <T> the type of the cached value
 */
public final class Reloader<T> {
    /**
     * Builds the value from the current files.
     *
     * @param <T> the type of the value
     */
    public interface Loader<T> {
        /**
         * Reads the files.
         *
         * @throws GeneralSecurityException if they are unusable
         */
        T load() throws GeneralSecurityException;
    }

    /** A cached value, the stamps of the files when they were last read, and whether that last read failed. */
    private record State<T>(T value, List<String> stamps, boolean failed) {}

    private final List<Path> paths;
    private final Loader<T> loader;
    private final Runnable onReload;
    private final Consumer<GeneralSecurityException> onFailure;
    private final AtomicReference<@Nullable State<T>> state = new AtomicReference<>();

    /**
     * Creates a reloader without reading the files yet.
     *
     * @param key the files of the private key, or null
     * @param trust the files of the trusted certificates, or null
     * @param onReload runs after a new value has replaced the previous one
     * @param onFailure runs once for each change that leaves the files unusable
     */
    public Reloader(
            @Nullable KeyFiles key,
            @Nullable KeyFiles trust,
            Loader<T> loader,
            Runnable onReload,
            Consumer<GeneralSecurityException> onFailure) {
        this.paths = Stream.of(key, trust)
                .filter(Objects::nonNull)
                .flatMap(files -> files.paths().stream())
                .toList();
        this.loader = loader;
        this.onReload = onReload;
        this.onFailure = onFailure;
    }

    /**
     * Returns the value for the newest usable files. This method can block.
     *
     * @throws GeneralSecurityException if the files are unusable and there is no previous value
     */
    public T get() throws GeneralSecurityException {
        State<T> known = state.get();
        // Take the file stamps before loading, so that the next call notices a change that happens during the load.
        List<String> stamps = paths.stream().map(Reloader::stamp).toList();
        if (known != null && !known.failed() && stamps.equals(known.stamps())) {
            return known.value();
        }
        T loaded;
        try {
            loaded = loader.load();
        } catch (GeneralSecurityException e) {
            if (known == null) {
                throw e;
            }
            if (!stamps.equals(known.stamps())
                    && state.compareAndSet(known, new State<>(known.value(), stamps, true))) {
                onFailure.accept(e);
            }
            return known.value();
        }
        if (state.compareAndSet(known, new State<>(loaded, stamps, false)) && known != null) {
            onReload.run();
        }
        return loaded;
    }

    /** Returns the value that is in use without looking at the files, or null if there is none yet. */
    public @Nullable T cached() {
        State<T> known = state.get();
        return known == null ? null : known.value();
    }

    /** Returns whether the last call of {@link #get} found changed files that it could not use. */
    public boolean isStale() {
        State<T> known = state.get();
        return known != null && known.failed();
    }

    /** Returns a stamp that changes when the file, or a symbolic link on its path, is modified or replaced. */
    private static String stamp(Path path) {
        try {
            Path real = path.toRealPath();
            BasicFileAttributes attributes = Files.readAttributes(real, BasicFileAttributes.class);
            return real + " " + attributes.lastModifiedTime() + " " + attributes.size() + " " + attributes.fileKey();
        } catch (IOException e) {
            return "unreadable: " + e.getMessage();
        }
    }
}
