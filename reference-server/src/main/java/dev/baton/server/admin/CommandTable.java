package dev.baton.server.admin;

import static dev.baton.server.admin.AdminCommand.Access.CHANGE;
import static dev.baton.server.admin.AdminCommand.Access.DETAILS;
import static dev.baton.server.admin.AdminCommand.Access.EXPORT;
import static dev.baton.server.admin.AdminCommand.Access.IMPORT;
import static dev.baton.server.admin.AdminCommand.Access.OPEN;
import static dev.baton.server.admin.AdminCommand.Access.SESSIONS;
import static dev.baton.server.admin.AdminCommand.Access.ZNODES;

import dev.baton.server.admin.contract.HealthReport;
import dev.baton.server.admin.contract.Identity;
import dev.baton.server.admin.contract.Settings;
import dev.baton.server.stats.ServerMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The table of all admin commands. For the commands that Apache ZooKeeper also has, the names, aliases and responses
 * are the same.
 */
public final class CommandTable {
    /** Apache ZooKeeper's trace mask. This server has no trace log, and no command changes the mask. */
    private static final int NO_TRACE = 0;

    private static final List<AdminCommand<?>> ALL = List.of(
            AdminCommand.of("ruok", OPEN, c -> "imok", imok -> new JsonObject()).withText(imok -> imok),
            AdminCommand.of("server_stats srvr", OPEN, StatsCommands::withoutConnections, StatsCommands::json)
                    .withText(StatsCommands::text),
            AdminCommand.of("stats stat", DETAILS, StatsCommands::withConnections, StatsCommands::jsonWithConnections)
                    .withText(StatsCommands::textWithConnections),
            AdminCommand.of("monitor mntr", OPEN, Monitor::report, Monitor::json)
                    .withText(Monitor::text),
            AdminCommand.of(
                            "configuration conf config",
                            DETAILS,
                            ProcessCommands::configuration,
                            ProcessCommands::configurationJson)
                    .withFilesInText(ProcessCommands::configurationText),
            AdminCommand.of("connections cons", SESSIONS, ConnectionCommands::list, ConnectionCommands::json)
                    .withText(ConnectionCommands::text),
            AdminCommand.of("dump", SESSIONS, SessionCommands::dump, SessionCommands::dumpJson)
                    .withText(SessionCommands::dumpText),
            AdminCommand.of("environment env envi", DETAILS, ProcessCommands::environment, ProcessCommands::textsJson)
                    .withText(ProcessCommands::environmentText),
            AdminCommand.of("is_read_only isro", OPEN, c -> c.view().ensemble().mode(), CommandTable::readOnlyJson)
                    .withText(CommandTable::readOnlyText),
            AdminCommand.of("watch_summary wchs", OPEN, c -> c.view().watchSummary(), WatchCommands::summaryJson)
                    .withText(WatchCommands::summaryText),
            AdminCommand.of("watches_by_path wchp", SESSIONS, WatchCommands::byPath, WatchCommands::byPathJson)
                    .withText(WatchCommands::byPathText),
            AdminCommand.of("watches wchc", SESSIONS, WatchCommands::bySession, WatchCommands::bySessionJson)
                    .withText(WatchCommands::bySessionText),
            AdminCommand.of("dirs", OPEN, AdminContext::files, ProcessCommands::dirsJson)
                    .withFilesInText(ProcessCommands::dirsText),
            AdminCommand.of("stat_reset srst", CHANGE, CommandTable::resetServer, done -> new JsonObject())
                    .withText(done -> done),
            AdminCommand.of(
                            "connection_stat_reset crst",
                            CHANGE,
                            CommandTable::resetConnections,
                            done -> new JsonObject())
                    .withText(done -> done),
            AdminCommand.of("hash", DETAILS, c -> c.view().digests(), ProcessCommands::digestsJson)
                    .withText(ProcessCommands::digestsText),
            AdminCommand.of("get_trace_mask gtmk", OPEN, c -> NO_TRACE, CommandTable::traceMaskJson)
                    .withText(String::valueOf),
            AdminCommand.of("set_trace_mask stmk", OPEN, c -> NO_TRACE, CommandTable::traceMaskJson)
                    .withText(String::valueOf),
            AdminCommand.of("initial_configuration icfg", DETAILS, CommandTable::initialConfiguration, json -> json),
            AdminCommand.of("last_snapshot lsnp", OPEN, AdminContext::files, ProcessCommands::lastSnapshotJson),
            AdminCommand.of(
                    "system_properties sysp", DETAILS, ProcessCommands::systemProperties, ProcessCommands::textsJson),
            AdminCommand.of("leader lead", OPEN, EnsembleCommands::ensemble, EnsembleCommands::leader),
            AdminCommand.of("observers obsr", OPEN, EnsembleCommands::ensemble, EnsembleCommands::observers),
            AdminCommand.of("voting_view", OPEN, c -> EnsembleCommands.votingView(EnsembleCommands.ensemble(c))),
            AdminCommand.of("zabstate", OPEN, EnsembleCommands::ensemble, EnsembleCommands::zabState),
            AdminCommand.of("members", OPEN, c -> EnsembleCommands.members(EnsembleCommands.ensemble(c))),
            AdminCommand.of("health", OPEN, c -> HealthReport.of(c.view().verdict())),
            AdminCommand.of("member_summary", OPEN, HealthCommands::summary),
            AdminCommand.of("limits", OPEN, c -> c.view().limits(), LimitCommands::json),
            AdminCommand.of("sessions", SESSIONS, SessionCommands::dump, SessionCommands::list),
            AdminCommand.of("settings", DETAILS, c -> new Settings(c.info().settings())),
            AdminCommand.of("about", OPEN, AboutCommand::about),
            AdminCommand.of("identity", ZNODES, c -> new Identity(c.tree().isVerified())),
            AdminCommand.of("slow", SESSIONS, c -> c.info().events().slowWrites(), EventRecorder::slowJson),
            AdminCommand.of("events", OPEN, c -> c.info().events().history(), EventRecorder::historyJson),
            AdminCommand.of("trends", OPEN, c -> c.view().trends().view(), TrendCommands::json),
            AdminCommand.of("locks", ZNODES, ZnodeCommands::locks, locks -> JsonObject.of(locks.get())),
            AdminCommand.of("znode", ZNODES, ZnodeCommands::znode, znode -> JsonObject.of(znode.get())),
            AdminCommand.ofFuture("history", ZNODES, HistoryCommands::history, HistoryCommands::answer),
            AdminCommand.ofFuture("backups", DETAILS, c -> c.info().storedData().backups(c), BackupList::answer),
            AdminCommand.ofFuture("expire_session", CHANGE, SessionEnds::expire, CommandAnswer::of),
            AdminCommand.of("log_level", CHANGE, LogLevels::change, json -> json),
            AdminCommand.ofFuture("move_leader", CHANGE, LeaderMoves::move, CommandAnswer::of),
            AdminCommand.of("shed_connections shed", CHANGE, ConnectionCommands::shed, json -> json),
            AdminCommand.ofFuture("snapshot snap", EXPORT, Snapshots::take, Snapshots::answer),
            AdminCommand.ofFuture("restore rest", IMPORT, Snapshots::restore, Snapshots::restored));

    private static final Map<String, AdminCommand<?>> BY_NAME = new HashMap<>();
    private static final Map<Integer, AdminCommand<?>> BY_WORD = new HashMap<>();

    static {
        for (AdminCommand<?> command : ALL) {
            command.names().forEach(name -> BY_NAME.put(name, command));
            String word = command.word();
            if (word != null) {
                BY_WORD.put(firstBytes(word), command);
            }
        }
    }

    private CommandTable() {}

    private static int firstBytes(String word) {
        int bytes = 0;
        for (int i = 0; i < word.length(); i++) {
            bytes = bytes << Byte.SIZE | word.charAt(i);
        }
        return bytes;
    }

    /** Returns all commands. */
    public static List<AdminCommand<?>> all() {
        return ALL;
    }

    /** Returns the command with this name or alias, or null. */
    public static @Nullable AdminCommand<?> find(String name) {
        return BY_NAME.get(name);
    }

    /**
     * Returns whether a command applies to the whole ensemble and can run on any member, in which case the
     * {@code member} parameter is ignored.
     */
    static boolean isEnsembleWide(AdminCommand<?> command) {
        return command.access() == ZNODES || command.name().equals("move_leader");
    }

    /** Returns whether a member may relay a command to another member. Neither credentials nor files are relayed. */
    static boolean isRelayable(AdminCommand<?> command) {
        return command.access() != ZNODES && command.access() != EXPORT && command.access() != IMPORT;
    }

    /** Returns the command with this four-letter word, or null. */
    static @Nullable AdminCommand<?> ofWord(int firstBytes) {
        return BY_WORD.get(firstBytes);
    }

    private static JsonObject readOnlyJson(ServerMode mode) {
        return new JsonObject().with("read_only", mode == ServerMode.READ_ONLY);
    }

    private static String readOnlyText(ServerMode mode) {
        return switch (mode) {
            case READ_ONLY -> "ro";
            case NOT_SERVING -> "null";
            case STANDALONE, LEADER, FOLLOWER, OBSERVER -> "rw";
        };
    }

    private static JsonObject traceMaskJson(int mask) {
        return new JsonObject().with("tracemask", mask);
    }

    private static JsonObject initialConfiguration(AdminContext context) {
        return new JsonObject().with("initial_configuration", context.info().initialConfiguration());
    }

    private static String resetServer(AdminContext context) {
        context.view().resetServerStats();
        context.info().resetLogSyncTimes();
        return "Server stats reset.\n";
    }

    private static String resetConnections(AdminContext context) {
        context.view().resetConnectionStats();
        return "Connection stats reset.\n";
    }
}
