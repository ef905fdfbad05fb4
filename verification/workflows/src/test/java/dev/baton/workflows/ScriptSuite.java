package dev.baton.workflows;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a new sandbox. */
abstract class ScriptSuite {
    Sandbox sandbox;

    @BeforeEach
    void createSandbox(@TempDir Path folder) throws IOException {
        assumeTrue(OS.LINUX.isCurrentOs(), "not run: the scripts need Linux");
        sandbox = new Sandbox(folder);
    }

    @AfterEach
    void removeLinks() throws IOException {
        if (sandbox != null) {
            sandbox.removeLinks();
        }
    }
}
