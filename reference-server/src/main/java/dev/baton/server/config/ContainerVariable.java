package dev.baton.server.config;

import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOption;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The environment variables of the official ZooKeeper image, with their defaults. */
enum ContainerVariable {
    ZOO_CONF_DIR("/conf", null, null),
    ZOO_DATA_DIR("/data", "dataDir", OptionTable.DATA_DIR),
    ZOO_DATA_LOG_DIR("/datalog", "dataLogDir", OptionTable.DATA_LOG_DIR),
    ZOO_LOG_DIR("/logs", null, null),
    ZOO_TICK_TIME("2000", "tickTime", OptionTable.TICK_TIME),
    ZOO_INIT_LIMIT("5", "initLimit", OptionTable.INIT_LIMIT),
    ZOO_SYNC_LIMIT("2", "syncLimit", OptionTable.SYNC_LIMIT),
    ZOO_AUTOPURGE_PURGEINTERVAL("", "autopurge.purgeInterval", OptionTable.PURGE_INTERVAL),
    ZOO_AUTOPURGE_SNAPRETAINCOUNT("3", "autopurge.snapRetainCount", OptionTable.PURGE_RETAIN_COUNT),
    ZOO_MAX_CLIENT_CNXNS("60", "maxClientCnxns", OptionTable.MAX_CLIENT_CNXNS),
    ZOO_4LW_COMMANDS_WHITELIST("", "4lw.commands.whitelist", OptionTable.FOUR_LETTER_WORDS),
    ZOO_STANDALONE_ENABLED("true", "standaloneEnabled", null),
    ZOO_ADMINSERVER_ENABLED("true", "admin.enableServer", AdminOptions.ENABLED),
    ZOO_MY_ID("1", null, null),
    ZOO_SERVERS("", null, null),
    ZOO_CFG_EXTRA("", null, null),
    // The remaining variables are read only by the shell scripts.
    ZOO_DATADIR_AUTOCREATE_DISABLE("", null, null),
    ZOO_LOG_FILE("", null, null),
    ZOO_LOG4J_PROP("", null, null),
    ZOO_NOEXEC("", null, null);

    private final String defaultValue;

    private final @Nullable String key;
    private final @Nullable ServerOption<?> option;

    ContainerVariable(String defaultValue, @Nullable String key, @Nullable ServerOption<?> option) {
        this.defaultValue = defaultValue;
        this.key = key;
        this.option = option;
    }

    /** Returns the value to use if the variable is not set, which may be empty. */
    String defaultValue() {
        return defaultValue;
    }

    /** Returns the variable's key in the configuration file, or null if it does not map to a single line there. */
    @Nullable
    String key() {
        return key;
    }

    /** Returns the option that validates this variable's value, or null if there is none. */
    @Nullable
    ServerOption<?> option() {
        return option;
    }

    /** Returns whether the variable contributes to {@code zoo.cfg}. */
    boolean isInFile() {
        return key != null || this == ZOO_SERVERS || this == ZOO_CFG_EXTRA;
    }

    static List<String> names() {
        return Arrays.stream(values()).map(Enum::name).toList();
    }
}
