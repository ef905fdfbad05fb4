package dev.baton.simulation.recipe;

import dev.baton.recipes.group.GroupMember;
import dev.baton.recipes.group.GroupMembership;
import dev.baton.recipes.group.GroupView;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.ViolationError;
import dev.baton.wire.path.ZnodePath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Joins a group, leaves it, joins again, and watches the other members. It also keeps a sequential znode. */
final class GroupWorkload extends RecipeProgram implements MembershipChecker.Viewer {
    private final Map<String, Long> tokens = new HashMap<>();
    private @Nullable ProcessGroup group;
    private @Nullable GroupView view;
    private @Nullable GroupMembership membership;
    private @Nullable PersistentNode kept;
    private boolean leaving;

    GroupWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random) {
        super(recipeWorkloads, process, random);
    }

    @Override
    void ready() {
        ProcessGroup made = ProcessGroup.on(client(), root + "/a");
        group = made;
        GroupView seen = made.view();
        view = seen;
        var unused = seen.addListener(
                members -> recipeWorkloads.guarded(() -> members.members().forEach(this::check)));
        kept = PersistentNode.sequential(client(), root + MembershipChecker.KEPT + "/" + id(), new byte[0])
                .start();
        join(made);
    }

    /** Checks that a member never appears with an older znode than before. */
    private void check(GroupMember member) {
        Long before = tokens.put(member.id(), member.fencingToken());
        ViolationError.unless(
                before == null || member.fencingToken() >= before,
                "RECIPE",
                "%s saw %s after it had already seen %s",
                this,
                member,
                before);
    }

    private void join(ProcessGroup now) {
        leaving = false;
        GroupMembership made = now.join(id(), new byte[] {0});
        membership = made;
        made.joined().thenAccept(done -> recipeWorkloads.reached(CoveragePoint.RECIPE_MEMBER_JOINED));
    }

    @Override
    void deed() {
        ProcessGroup all = group;
        GroupMembership now = membership;
        if (all == null || now == null || leaving) {
            return;
        }
        if (!recipeWorkloads.isCalming() && random.oneIn(10)) {
            leaving = true;
            afterClosing(now::closeAsync, () -> {
                recipeWorkloads.reached(CoveragePoint.RECIPE_MEMBER_LEFT);
                if (recipeWorkloads.isOpen()) {
                    join(all);
                }
            });
        } else if (random.oneIn(3)) {
            track(now.setDataAsync(new byte[] {(byte) random.nextInt(100)}));
        }
    }

    @Override
    public @Nullable String wanted() {
        return leaving || client().state().isFinal() ? null : id();
    }

    @Override
    public @Nullable String keeps() {
        PersistentNode now = kept;
        return now == null || client().state().isFinal() ? null : ZnodePath.name(now.path());
    }

    @Override
    public boolean sees(List<String> ids) {
        GroupView now = view;
        return client().state().isFinal()
                || now != null
                        && now.snapshot().current()
                        && now.snapshot().ids().equals(ids);
    }

    @Override
    void stop() {
        GroupMembership now = membership;
        GroupView seen = view;
        PersistentNode own = kept;
        if (now != null && seen != null && own != null) {
            seen.close();
            track(own.closeAsync());
            if (!leaving) {
                track(now.closeAsync());
            }
        }
    }
}
