package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.module.ModuleDescriptor.Requires;
import java.lang.module.ModuleFinder;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class BatonImageTest {
    /** Any new dependency of the server must also be added to the image, or the server fails when it loads a class. */
    @Test
    void theImageHasAllLibrariesThatTheServerRequires() {
        ModuleFinder image = ModuleFinder.of(BatonImage.libraries().toArray(Path[]::new));
        assertThat(image.find("dev.baton.server").orElseThrow().descriptor().requires())
                .filteredOn(required -> !required.modifiers().contains(Requires.Modifier.STATIC))
                .extracting(Requires::name)
                .hasSizeGreaterThan(10)
                .allMatch(name -> ModuleFinder.ofSystem().find(name).isPresent()
                        || image.find(name).isPresent());
    }
}
