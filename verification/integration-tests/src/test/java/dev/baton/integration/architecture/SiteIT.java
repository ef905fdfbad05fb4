package dev.baton.integration.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds the documentation site from a clean checkout, and checks that a dead link fails the build. */
@Timeout(900)
@Tag("extended")
class SiteIT {
    private static final String SOURCE = "samples/shop/orders/src/main/java/com/example/orders/Shipping.java";

    @TempDir
    private Path folder;

    private Checkout checkout(String repository) throws Exception {
        Checkout.assumeInstalled("python3", "mkdocs", "npm", "mvn", "javadoc");
        Checkout checkout = Checkout.copyTo(folder);
        Path pom = folder.resolve("tools/release/pom.xml");
        Files.writeString(pom, Files.readString(pom).replaceFirst("(?<=<baton.repository.url>)[^<]*", repository));
        return checkout;
    }

    @Test
    void theSiteHasPagesSearchJavadocAndVersions() throws Exception {
        Checkout checkout = checkout("");
        Files.writeString(folder.resolve("docs/lists.md"), "MkDocs needs other indents:\n- outer\n  - inner\n");
        Path versions = folder.resolve("target/site");
        Files.createDirectories(versions.resolve("0.9.0"));
        Files.createDirectories(versions.resolve("0.11.0-rc1"));

        checkout.assertSucceeds("bash", ".ci/site", "0.10.0");

        assertThat(versions.resolve("versions.json")).content().containsSubsequence("0.11.0-rc1", "0.10.0", "0.9.0");
        assertThat(versions.resolve("index.html")).content().contains("url=0.10.0/");
        Path site = versions.resolve("0.10.0");
        assertThat(site.resolve("search/search_index.json")).content().contains("docs/recipes/mutex/#guarantee");
        assertThat(site.resolve("docs/tutorials/first-lock/index.html"))
                .content()
                .contains("0.10.0")
                .doesNotContainPattern("\\d-SNAPSHOT");
        assertThat(site.resolve("ARCHITECTURE/index.html")).content().contains("class=\"mermaid\"", "mermaid.js");
        assertThat(site.resolve("source/" + SOURCE + "/index.html")).content().contains("com.example.orders");
        assertThat(site.resolve("docs/reference/server-options/index.html"))
                .content()
                .contains("<table class=\"records\">", "<td data-label=\"Default\"><code>2181</code>");
        assertThat(site.resolve("javadoc/element-list"))
                .content()
                .contains("dev.baton.client\n", "dev.baton.recipes.lock\n", "dev.baton.spring.annotation\n")
                .doesNotContain("internal", "zab");
        assertThat(site.resolve("docs/lists/index.html"))
                .content()
                .containsIgnoringWhitespaces("<ul><li>outer<ul><li>inner</li></ul></li></ul>");
    }

    /** MkDocs does not check links in raw HTML, so only checking the built site finds them. */
    @Test
    void aDeadLinkOrAnchorFailsTheBuild() throws Exception {
        Checkout checkout = checkout("https://example.org/baton");
        checkout.replace(
                "docs/recipes/mutex.md",
                "## Guarantee\n",
                "<a href=\"../no-page/\">a</a> <a href=\"../shared-locks/#no-heading\">b</a>\n\n## Guarantee\n");

        assertThat(checkout.failureOf("bash", ".ci/site", "0.10.0").lines().filter(line -> line.startsWith("dead ")))
                .containsExactly(
                        "dead link in docs/recipes/mutex/index.html: ../no-page/",
                        "dead anchor in docs/recipes/mutex/index.html: ../shared-locks/#no-heading");
        assertThat(folder.resolve("target/site")).doesNotExist();
    }

    @Test
    void aLinkToASourceFileLeadsToTheTagInTheRepository() throws Exception {
        checkout("https://example.org/baton")
                .assertSucceeds(
                        "env",
                        "BATON_VERSION=0.10.0",
                        "mkdocs",
                        "build",
                        "--strict",
                        "--config-file",
                        "tools/site/mkdocs.yml",
                        "--site-dir",
                        folder.resolve("target").toString());
        assertThat(folder.resolve("target/samples/shop/index.html"))
                .content()
                .contains("href=\"https://example.org/baton/blob/v0.10.0/" + SOURCE + "\"");
        assertThat(folder.resolve("target/source")).doesNotExist();
    }
}
