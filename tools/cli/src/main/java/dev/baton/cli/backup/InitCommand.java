package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ExitCode;
import dev.baton.server.backup.PastTree;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Writes the data directories of an empty ensemble that replaces a lost one. */
@Command(
        name = "init",
        description = {
            "Creates empty data directories to replace a lost ensemble.",
            "Use it when there is no backup, so that fencing tokens start above --above-token. A brand-new ensemble does not need it."
        },
        footer = {
            "",
            "Example:",
            "  baton init --above-token 21474836523 --servers 1=zk1:2888:3888,2=zk2:2888:3888,3=zk3:2888:3888 --to /new"
        })
public final class InitCommand implements Callable<Integer> {
    private final BatonCommand baton;

    @Mixin
    private Target target = new Target();

    public InitCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Override
    public Integer call() throws IOException {
        target.write(baton, PastTree.empty(), target.historyAfter(0), "Wrote");
        return ExitCode.OK;
    }
}
