package dev.baton.integration.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import java.util.List;
import org.openqa.selenium.Keys;

/** An operator edits, creates and deletes znodes while another client changes them. */
final class TreeEditing {
    private static final String PATH = "/edited";
    private static final String LIMITS = "{\r\n  \"limit\": %d,\r\n  \"currency\": \"€\"\r\n}";
    private static final List<Acl> ACL = List.of(
            new Acl(Perms.ALL, AclId.ANYONE),
            new Acl(Perms.ALL, new AclId("digest", "operator:7jWRZ6rRChO2XKqMVWLii1hb7YQ=")));

    private TreeEditing() {}

    static void run(Browser browser, BatonClient other) {
        other.create(PATH, limits(1), CreateOptions.DEFAULT.withAcl(ACL));
        browser.open("tree?path=" + PATH, "\"limit\": 1");
        browser.click("Edit…");
        browser.fill("textarea", LIMITS.formatted(2).replace("\r", ""));
        browser.awaitText("−   \"limit\": 1,\n+   \"limit\": 2,");
        browser.press(Keys.ESCAPE);
        assertThat(browser.run("return document.querySelector('dialog .danger')"))
                .as("a button that saves, while the console is read-only")
                .isNull();
        browser.click("Sign in to make this change…");
        browser.submitSignIn();

        // The new znode has the same version as the one in the editor.
        other.delete(PATH);
        other.create(PATH, limits(3), CreateOptions.DEFAULT.withAcl(ACL));
        browser.click("Save " + PATH);
        browser.awaitText("Another client has changed " + PATH + " in the meantime.");
        assertThat(browser.text()).contains("Saving again overwrites that change.");
        browser.awaitText("−   \"limit\": 3,\n+   \"limit\": 2,");
        assertThat(dataOf(other, PATH)).isEqualTo(limits(3));
        browser.checkOnEachScreen("edit-conflict");
        browser.confirm("Save " + PATH);
        assertThat(dataOf(other, PATH)).isEqualTo(limits(2));

        String child = PATH + "/a b?c";
        browser.click("Add child…");
        browser.fill("dialog input", "a b?c");
        browser.fill("textarea", "first");
        browser.confirm("Create a znode");
        assertThat(dataOf(other, child)).asString().isEqualTo("first");
        assertThat(other.getAcl(child).acl()).containsExactlyInAnyOrderElementsOf(ACL);

        browser.awaitText("get -s '" + child);
        browser.click("Delete…");
        other.setData(child, "second".getBytes(UTF_8));
        browser.click("Delete " + child);
        browser.awaitText("Nothing was changed.");
        browser.click("Close");
        browser.awaitText("second");
        browser.click("Delete…");
        browser.confirm("Delete " + child);
        other.sync(child);
        assertThat(other.exists(child)).isEmpty();
        assertThat(browser.errors()).isEmpty();
    }

    private static byte[] limits(int limit) {
        return LIMITS.formatted(limit).getBytes(UTF_8);
    }

    private static byte[] dataOf(BatonClient client, String path) {
        client.sync(path);
        return client.getData(path).data();
    }
}
