package dev.baton.workflows;

import static dev.baton.workflows.Workflows.step;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Runs the scripts that publish a release on GitHub. Stubs replace GitHub's services, but Git is real. */
class PublishScriptsTest extends ScriptSuite {
    private static final String ASSETS = "target/release/assets/";

    /** Leaves the files of {@code .ci/release}, and returns the step that publishes them. */
    private String staged(String version) throws Exception {
        sandbox.environment.put("GITHUB_REF_NAME", "v" + version);
        sandbox.environment.put("GITHUB_REPOSITORY", "Example/Baton");
        sandbox.environment.put("GITHUB_ACTOR", "maintainer");
        sandbox.environment.put("GH_TOKEN", "secret");
        sandbox.stub("skopeo", "[ $1 != login ] || [ \"$(cat)\" = secret ]");
        sandbox.stub("gh", "");
        sandbox.write(ASSETS + "baton.jar", "jar");
        sandbox.write(ASSETS + "baton-" + version + "-image.tar", "image");
        sandbox.run("cd " + ASSETS + " && sha256sum baton* >SHA256SUMS").success();
        return step("release", ".ci/publish-on-github");
    }

    @Test
    void theImageAndAllAssetsArePublished() throws Exception {
        sandbox.run(staged("0.1.0")).success();
        assertThat(sandbox.calls("skopeo"))
                .containsExactly(
                        "skopeo login --username maintainer --password-stdin ghcr.io",
                        "skopeo copy --all oci-archive:" + ASSETS
                                + "baton-0.1.0-image.tar docker://ghcr.io/example/baton:0.1.0");
        assertThat(sandbox.calls("gh"))
                .singleElement()
                .asString()
                .startsWith("gh release create v0.1.0 --repo Example/Baton --verify-tag")
                .contains(ASSETS + "SHA256SUMS", ASSETS + "baton.jar", ASSETS + "baton-0.1.0-image.tar")
                .doesNotContain("--prerelease");
    }

    @Test
    void aReleaseCandidateIsAPrerelease() throws Exception {
        sandbox.run(staged("0.2.0-rc1")).success();
        assertThat(sandbox.calls("gh")).singleElement().asString().contains("--prerelease");
    }

    @Test
    void aDamagedOrMissingAssetStopsThePublication() throws Exception {
        String step = staged("0.1.0");
        sandbox.write(ASSETS + "baton.jar", "damaged");
        assertThat(sandbox.run(step).failure()).contains("baton.jar: FAILED");
        Files.delete(sandbox.checkout.resolve(ASSETS + "baton-0.1.0-image.tar"));
        assertThat(sandbox.run(step).failure()).contains("image.tar is missing");
        assertThat(sandbox.calls("skopeo")).isEmpty();
        assertThat(sandbox.calls("gh")).isEmpty();
    }

    @Test
    void noReleaseAppearsWithoutItsImage() throws Exception {
        String step = staged("0.1.0");
        sandbox.stub("skopeo", "[ $1 = login ]");
        sandbox.run(step).failure();
        assertThat(sandbox.calls("gh")).isEmpty();
    }

    @Test
    void theSiteKeepsItsVersionsAndAFailedBuildPublishesNothing() throws Exception {
        sandbox.real("git");
        sandbox.run("git init --bare ../origin && git init && git remote add origin \"$HOME/origin\"")
                .success();
        sandbox.environment.put("GH_TOKEN", "secret");
        sandbox.stub(
                ".ci/site", "mkdir -p \"$2/$1\" && touch \"$2/$1/index.html\" && [ -z \"$GH_TOKEN\" -a $1 != 0.3.0 ]");
        String step = step("release", ".ci/publish-site");

        for (String tag : new String[] {"v0.1.0", "v0.2.0", "v0.2.0"}) {
            sandbox.environment.put("GITHUB_REF_NAME", tag);
            sandbox.run(step).success();
        }
        sandbox.environment.put("GITHUB_REF_NAME", "v0.3.0");
        sandbox.run(step).failure();

        assertThat(sandbox.run("git -C ../origin ls-tree -r --name-only gh-pages")
                        .success()
                        .lines())
                .containsExactly(".nojekyll", "0.1.0/index.html", "0.2.0/index.html");
    }
}
