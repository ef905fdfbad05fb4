package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.client.BatonClient;
import dev.baton.data.AddWatchMode;
import dev.baton.data.WatcherType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for watches. They are useful in the shell, which prints the events. */
public final class Watches {
    private Watches() {}

    /** Adds a persistent watch. */
    @Command(
            name = "addWatch",
            description = "Prints every change to a znode or subtree (for the shell).",
            footer = {"", "Example:", "  addWatch -m PERSISTENT /config"})
    public static final class AddWatch extends ZnodeCommand {
        @Option(names = "-m", paramLabel = "MODE", description = "PERSISTENT or PERSISTENT_RECURSIVE (the default).")
        private AddWatchMode mode = AddWatchMode.PERSISTENT_RECURSIVE;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        public AddWatch(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            client.addWatch(path, mode, baton.watcher());
        }
    }

    /** Removes watches of this session. */
    @Command(
            name = "removewatches",
            description = "Removes this session's watches from a znode.",
            footer = {"", "Example:", "  removewatches -d /config"})
    public static final class RemoveWatches extends ZnodeCommand {
        @Option(names = "-c", description = "Remove only child watches.")
        private boolean children;

        @Option(names = "-d", description = "Remove only data watches.")
        private boolean data;

        @Option(names = "-a", description = "Remove all watches (the default).")
        private boolean any;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        public RemoveWatches(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            WatcherType one = children ? WatcherType.CHILDREN : WatcherType.DATA;
            client.removeWatches(path, any || children == data ? WatcherType.ANY : one);
        }
    }
}
