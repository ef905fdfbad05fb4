package dev.baton.server.main;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.SetData;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Runs individual ZooKeeper shell commands, for probes and scripts in a container. The output matches that of the
 * shell, and the exit code is 1 if a command fails.
 */
public final class ShellCommand {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int PORT = 2181;
    private static final String USAGE =
            "Commands: ls [-s] PATH, get [-s] PATH, stat PATH, create [-e] [-s] PATH [DATA], set PATH DATA [VERSION],"
                    + " delete PATH [VERSION], deleteall PATH, quit";

    private final ShellConnection connection;
    private final PrintStream out;

    private ShellCommand(ShellConnection connection, PrintStream out) {
        this.connection = connection;
        this.out = out;
    }

    public static void main(String[] args) {
        Deque<String> words = new ArrayDeque<>(List.of(args));
        String server = "localhost:" + PORT;
        int timeoutMillis = TIMEOUT_MILLIS;
        while (!words.isEmpty() && words.element().startsWith("-")) {
            String option = words.remove();
            if (option.equals("-server")) {
                server = words.remove();
            } else if (option.equals("-timeout")) {
                timeoutMillis = Integer.parseInt(words.remove());
            }
        }
        System.exit(run(server, timeoutMillis, List.copyOf(words), System.out, System.err));
    }

    /**
     * Runs the given command or, if there is none, each line of standard input.
     *
     * @return the exit code
     */
    static int run(String servers, int timeoutMillis, List<String> command, PrintStream out, PrintStream err) {
        try (ShellConnection connection = connect(servers, timeoutMillis)) {
            ShellCommand shell = new ShellCommand(connection, out);
            return command.isEmpty() ? shell.runInput(err) : shell.run(command, err);
        } catch (IOException | IllegalArgumentException e) {
            err.println("Cannot reach a server at " + servers + ": " + e.getMessage());
            return 1;
        }
    }

    /** Connects to the first server that answers. */
    private static ShellConnection connect(String servers, int timeoutMillis) throws IOException {
        IOException last = new IOException("no address was given");
        for (String server : servers.split("[,\\s]", -1)) {
            if (server.isEmpty()) {
                continue; // skip an extra comma, since an empty host name would mean localhost
            }
            int colon = server.lastIndexOf(':');
            String host = colon < 0 ? server : server.substring(0, colon);
            int port = colon < 0 ? PORT : Integer.parseInt(server.substring(colon + 1));
            try {
                return new ShellConnection(new InetSocketAddress(host, port), timeoutMillis);
            } catch (IOException e) {
                last = e;
            }
        }
        throw last;
    }

    private int runInput(PrintStream err) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        int code = 0;
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = Arrays.stream(line.trim().split("\\s+"))
                    .filter(word -> !word.isEmpty())
                    .toList();
            if (words.equals(List.of("quit"))) {
                break;
            }
            code = words.isEmpty() ? code : run(words, err);
        }
        return code;
    }

    private int run(List<String> command, PrintStream err) throws IOException {
        List<String> options =
                command.stream().skip(1).filter(word -> word.matches("-[a-z]")).toList();
        List<String> operands = new ArrayList<>(command.subList(1, command.size()));
        operands.removeAll(options);
        if (operands.isEmpty()) {
            err.println(USAGE);
            return 1;
        }
        String path = operands.get(0);
        try {
            execute(command.get(0), path, operands, options);
            return 0;
        } catch (ShellConnection.RefusedException e) {
            err.println(messageOf(e.code(), path));
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage() + "\n" + USAGE);
        }
        return 1;
    }

    private static String messageOf(ErrorCode code, String path) {
        return switch (code) {
            // These messages match zkCli's exactly, including the odd spacing and grammar.
            case NO_NODE -> "Node does not exist: " + path;
            case NODE_EXISTS -> "Node already exists: " + path;
            case NOT_EMPTY -> "Node not empty: " + path;
            case NO_AUTH -> "Insufficient permission : " + path;
            case BAD_VERSION -> "version No is not valid : " + path;
            default -> "The server refused the command for " + path + ": " + code;
        };
    }

    private void execute(String name, String path, List<String> operands, List<String> options) throws IOException {
        switch (name) {
            case "ls" -> {
                out.println(children(path));
                if (options.contains("-s")) {
                    print(stat(path));
                }
            }
            case "get" -> {
                GetData.Response node = GetData.Response.read(connection.call(new GetData.Request(path, false)));
                out.println(node.data() == null ? "null" : new String(node.data(), StandardCharsets.UTF_8));
                if (options.contains("-s")) {
                    print(node.stat());
                }
            }
            case "stat" -> print(stat(path));
            case "create" -> create(path, operands, options);
            case "set" -> connection.call(new SetData.Request(path, bytes(operands, 1), version(operands, 2)));
            case "delete" -> connection.call(new Delete.Request(path, version(operands, 1)));
            case "deleteall" -> deleteAll(path);
            default -> throw new IllegalArgumentException("Command not found: " + name);
        }
    }

    private void create(String path, List<String> operands, List<String> options) throws IOException {
        boolean sequential = options.contains("-s");
        CreateMode persistent = sequential ? CreateMode.PERSISTENT_SEQUENTIAL : CreateMode.PERSISTENT;
        CreateMode ephemeral = sequential ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.EPHEMERAL;
        int flags = (options.contains("-e") ? ephemeral : persistent).flag();
        WireReader reply = connection.call(new Create.Request(path, bytes(operands, 1), Acl.OPEN, flags));
        out.println("Created " + reply.readString());
    }

    private List<String> children(String path) throws IOException {
        return GetChildren.Response.read(connection.call(new GetChildren.Request(path, false))).children().stream()
                .sorted()
                .toList();
    }

    private void deleteAll(String path) throws IOException {
        for (String child : children(path)) {
            deleteAll((path.equals("/") ? "" : path) + "/" + child);
        }
        connection.call(new Delete.Request(path, -1));
    }

    private Stat stat(String path) throws IOException {
        return Exists.Response.read(connection.call(new Exists.Request(path, false)))
                .stat();
    }

    private static byte[] bytes(List<String> operands, int index) {
        String text = operands.size() > index ? operands.get(index) : "";
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static int version(List<String> operands, int index) {
        return operands.size() > index ? Integer.parseInt(operands.get(index)) : -1;
    }

    private void print(Stat stat) {
        out.println("cZxid = 0x" + Long.toHexString(stat.czxid()));
        out.println("ctime = " + Instant.ofEpochMilli(stat.ctime()));
        out.println("mZxid = 0x" + Long.toHexString(stat.mzxid()));
        out.println("mtime = " + Instant.ofEpochMilli(stat.mtime()));
        out.println("pZxid = 0x" + Long.toHexString(stat.pzxid()));
        out.println("cversion = " + stat.cversion());
        out.println("dataVersion = " + stat.version());
        out.println("aclVersion = " + stat.aversion());
        out.println("ephemeralOwner = 0x" + Long.toHexString(stat.ephemeralOwner()));
        out.println("dataLength = " + stat.dataLength());
        out.println("numChildren = " + stat.numChildren());
    }
}
