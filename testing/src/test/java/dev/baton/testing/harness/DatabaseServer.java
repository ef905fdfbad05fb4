package dev.baton.testing.harness;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.baton.server.PortReservation;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A locally installed database server, started as a child process with its data in a test directory. */
public final class DatabaseServer implements AutoCloseable {
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final Process process;
    private final String url;

    private DatabaseServer(Process process, String url, Path log) throws IOException {
        this.process = process;
        this.url = url;
        try {
            await().atMost(Duration.ofMinutes(2))
                    .failFast(() -> !process.isAlive())
                    .until(this::accepts);
        } catch (RuntimeException e) {
            process.destroyForcibly();
            throw new IllegalStateException("the database did not start: " + Files.readString(log), e);
        }
    }

    /** Searches the PATH, and the directories in which Debian installs database servers. Aborts the test if the program is missing. */
    private static Path find(String program) {
        File[] versions = new File("/usr/lib/postgresql").listFiles();
        return Stream.of(
                        Stream.of(System.getenv("PATH").split(File.pathSeparator)),
                        Stream.of("/usr/sbin"),
                        Stream.ofNullable(versions).flatMap(Stream::of).map(version -> version + "/bin"))
                .flatMap(directories -> directories)
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .filter(path -> !program.equals("mysqld") || realPath(path).endsWith(program)) // not MariaDB's link
                .findFirst()
                .orElseGet(() -> abort(program + " is not installed"));
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static DatabaseServer startPostgres(Path dir) throws IOException, InterruptedException {
        return startPostgres(dir, /* durable= */ false);
    }

    /** Starts PostgreSQL. If it is durable, a commit waits for the disk, as it does in production. */
    public static DatabaseServer startPostgres(Path dir, boolean durable) throws IOException, InterruptedException {
        Path initdb = realPath(find("initdb"));
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path log = dir.resolve("log");
        String data = "--pgdata=" + dir.resolve("data");
        Process init =
                run(log, unprivileged(initdb, data, "--username=test", "--auth=trust", "--no-sync", "-E", "UTF8"));
        if (init.waitFor() != 0) {
            throw new IllegalStateException("initdb failed: " + Files.readString(log));
        }
        try (PortReservation reservation = PortReservation.open()) {
            int port = reservation.port();
            Process server = run(
                    log,
                    unprivileged(
                            initdb.resolveSibling("postgres"),
                            "-D" + dir.resolve("data"),
                            "--port=" + port,
                            "--listen_addresses=127.0.0.1",
                            "--unix_socket_directories=",
                            "--fsync=" + durable));
            return new DatabaseServer(server, "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test", log);
        }
    }

    /** Starts MariaDB without grant tables, so that it runs on an empty directory and needs no installation step. */
    public static DatabaseServer startMariaDb(Path dir, String... options) throws IOException {
        Path mariadbd = find("mariadbd");
        Path log = dir.resolve("log");
        Files.createDirectories(dir.resolve("data/shop"));
        try (PortReservation reservation = PortReservation.open()) {
            int port = reservation.port();
            List<String> command = new ArrayList<>(mySqlCommand(
                    mariadbd,
                    dir,
                    "--port=" + port,
                    "--skip-grant-tables",
                    "--innodb-stats-persistent=0",
                    "--innodb-log-file-size=8M"));
            command.addAll(List.of(options));
            Process server = run(log, command);
            return new DatabaseServer(
                    server, "jdbc:mariadb://127.0.0.1:" + port + "/shop?user=test&sslMode=disable", log);
        }
    }

    public static DatabaseServer startMySql(Path dir) throws IOException, InterruptedException {
        Path mysqld = realPath(find("mysqld"));
        Path log = dir.resolve("log");
        if (run(log, mySqlCommand(mysqld, dir, "--initialize-insecure")).waitFor() != 0) {
            throw new IllegalStateException("cannot initialize MySQL: " + Files.readString(log));
        }
        try (PortReservation reservation = PortReservation.open()) {
            int port = reservation.port();
            Process server =
                    run(log, mySqlCommand(mysqld, dir, "--port=" + port, "--loose-mysqlx=0", "--skip-log-bin"));
            String url = "jdbc:mysql://127.0.0.1:" + port + "/shop?user=root&createDatabaseIfNotExist=true";
            return new DatabaseServer(server, url, log);
        }
    }

    public static DatabaseServer startRedis(Path dir) throws IOException {
        Path redis = find("redis-server");
        Path log = dir.resolve("log");
        try (PortReservation reservation = PortReservation.open()) {
            String port = Integer.toString(reservation.port());
            Process server = run(log, List.of(redis.toString(), "--port", port, "--bind", "127.0.0.1"));
            return new DatabaseServer(server, "redis://127.0.0.1:" + port, log);
        }
    }

    private static List<String> mySqlCommand(Path program, Path dir, String... options) {
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + dir.resolve("data"),
                "--socket=" + dir.resolve("socket"),
                "--bind-address=127.0.0.1",
                "--innodb-flush-log-at-trx-commit=0"));
        command.addAll(List.of(options));
        return command;
    }

    /** Returns a command that runs a program as an unprivileged user, because PostgreSQL refuses to run as root. */
    private static List<String> unprivileged(Path program, String... arguments) {
        List<String> command = new ArrayList<>(
                IS_ROOT ? List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups") : List.of());
        command.add(program.toString());
        command.addAll(List.of(arguments));
        return command;
    }

    private static Process run(Path log, List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .directory(log.getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private boolean accepts() {
        try {
            if (url.startsWith("jdbc:")) {
                DriverManager.getConnection(url).close();
            } else {
                URI address = URI.create(url);
                new Socket(address.getHost(), address.getPort()).close();
            }
            return true;
        } catch (SQLException | IOException e) {
            return false;
        }
    }

    public String url() {
        return url;
    }

    /** Stops the server. PostgreSQL waits until all connections are closed. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
