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

    private final List<String> command;
    private final String url;
    private final Path log;
    private Process process;

    private DatabaseServer(List<String> command, String url, Path log) throws IOException {
        this.command = command;
        this.url = url;
        this.log = log;
        start();
    }

    private void start() throws IOException {
        process = run(log, command);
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
        return startPostgres(initdb.resolveSibling("postgres"), dir, durable);
    }

    private static DatabaseServer startPostgres(Path postgres, Path dir, boolean durable) throws IOException {
        try (PortReservation reservation = PortReservation.open()) {
            int port = reservation.port();
            List<String> command = unprivileged(
                    postgres,
                    "-D" + dir.resolve("data"),
                    "--port=" + port,
                    "--listen_addresses=127.0.0.1",
                    "--unix_socket_directories=",
                    "--fsync=" + durable);
            return new DatabaseServer(command, postgresUrl(port), dir.resolve("log"));
        }
    }

    private static String postgresUrl(int port) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test";
    }

    private static int portOf(String url) {
        return URI.create(url.substring("jdbc:".length())).getPort();
    }

    /** Starts a streaming standby of a PostgreSQL server. */
    public static DatabaseServer startStandby(Path dir, String primaryUrl) throws IOException, InterruptedException {
        Path bin = realPath(find("initdb")).getParent();
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxrwxrwx"));
        Path log = dir.resolve("log");
        List<String> copy = unprivileged(
                bin.resolve("pg_basebackup"),
                "--dbname=" + primaryUrl.substring("jdbc:".length()),
                "--pgdata=" + dir.resolve("data"),
                "--write-recovery-conf",
                "--no-sync",
                "--checkpoint=fast");
        if (run(log, copy).waitFor() != 0) {
            throw new IllegalStateException("pg_basebackup failed: " + Files.readString(log));
        }
        return startPostgres(bin.resolve("postgres"), dir, /* durable= */ false);
    }

    /** Starts PgBouncer in transaction mode. */
    public static DatabaseServer startPgBouncer(Path dir, String serverUrl) throws IOException {
        Path pgbouncer = find("pgbouncer");
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxrwxrwx"));
        try (PortReservation reservation = PortReservation.open()) {
            Path settings = Files.writeString(
                    dir.resolve("pgbouncer.ini"), """
                    [databases]
                    postgres = host=127.0.0.1 port=%s user=test
                    [pgbouncer]
                    listen_addr = 127.0.0.1
                    listen_port = %s
                    unix_socket_dir =
                    auth_type = any
                    pool_mode = transaction
                    server_login_retry = 1
                    ignore_startup_parameters = extra_float_digits
                    """.formatted(portOf(serverUrl), reservation.port()));
            String url = postgresUrl(reservation.port()) + "&prepareThreshold=0";
            return new DatabaseServer(unprivileged(pgbouncer, settings.toString()), url, dir.resolve("log"));
        }
    }

    /** Starts Pgpool-II. If it has a standby, every session sends its reads there. */
    public static DatabaseServer startPgpool(Path dir, List<String> serverUrls, String... settings) throws IOException {
        Path pgpool = find("pgpool");
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxrwxrwx"));
        try (PortReservation reservation = PortReservation.open()) {
            List<String> lines = new ArrayList<>(List.of(
                    "backend_clustering_mode = 'streaming_replication'",
                    "listen_addresses = '127.0.0.1'",
                    "port = " + reservation.port(),
                    "pcp_listen_addresses = ''",
                    "pid_file_name = '" + dir.resolve("pid") + "'",
                    "pool_passwd = ''",
                    "num_init_children = 8",
                    "sr_check_user = 'test'"));
            Stream.of("socket_dir", "unix_socket_directories", "pcp_socket_dir", "wd_ipc_socket_dir", "logdir")
                    .forEach(name -> lines.add(name + " = '" + dir + "'"));
            for (int i = 0; i < serverUrls.size(); i++) {
                lines.add("backend_hostname" + i + " = '127.0.0.1'");
                lines.add("backend_port" + i + " = " + portOf(serverUrls.get(i)));
                lines.add("backend_weight" + i + " = " + (i == serverUrls.size() - 1 ? 1 : 0));
            }
            lines.addAll(List.of(settings));
            List<String> command = unprivileged(
                    pgpool,
                    "--dont-detach",
                    "--config-file=" + Files.write(dir.resolve("pgpool.conf"), lines),
                    "--pcp-file=" + Files.createFile(dir.resolve("pcp.conf")));
            return new DatabaseServer(command, postgresUrl(reservation.port()), dir.resolve("log"));
        }
    }

    /** Starts MariaDB as the first member of a Galera cluster. */
    public static DatabaseServer startGalera(Path dir) throws IOException {
        Path provider = Path.of("/usr/lib/galera/libgalera_smm.so");
        if (!Files.exists(provider)) {
            abort("Galera is not installed");
        }
        Files.createDirectories(dir.resolve("data/mysql"));
        try (PortReservation reservation = PortReservation.open()) {
            int port = reservation.port();
            return startMariaDb(
                    dir,
                    "--wsrep-on=ON",
                    "--wsrep-provider=" + provider,
                    "--wsrep-cluster-address=gcomm://",
                    "--wsrep-node-address=127.0.0.1",
                    "--wsrep-provider-options=gcache.size=1M;gmcast.listen_addr=tcp://127.0.0.1:" + port,
                    "--binlog-format=ROW");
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
            return new DatabaseServer(
                    command, "jdbc:mariadb://127.0.0.1:" + port + "/shop?user=test&sslMode=disable", log);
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
            List<String> command = mySqlCommand(mysqld, dir, "--port=" + port, "--loose-mysqlx=0", "--skip-log-bin");
            String url = "jdbc:mysql://127.0.0.1:" + port + "/shop?user=root&createDatabaseIfNotExist=true";
            return new DatabaseServer(command, url, log);
        }
    }

    public static DatabaseServer startRedis(Path dir) throws IOException {
        Path redis = find("redis-server");
        Path log = dir.resolve("log");
        try (PortReservation reservation = PortReservation.open()) {
            String port = Integer.toString(reservation.port());
            List<String> command = List.of(redis.toString(), "--port", port, "--bind", "127.0.0.1");
            return new DatabaseServer(command, "redis://127.0.0.1:" + port, log);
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

    /** Restarts PostgreSQL without waiting for its connections. */
    public void restart() throws IOException {
        run(log, List.of("sh", "-c", "kill -INT " + process.pid()));
        process.onExit().join();
        start();
    }

    /** Stops the server. PostgreSQL waits until all connections are closed. */
    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
