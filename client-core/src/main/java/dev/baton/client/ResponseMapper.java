package dev.baton.client;

import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.session.Chroot;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetAcl;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.GetEphemerals;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpResponse;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts protocol replies to API results. Lists are modifiable, because code written for ZooKeeper sorts them. */
final class ResponseMapper {
    private ResponseMapper() {}

    static Optional<Stat> exists(@Nullable OpResponse response) {
        return response == null ? Optional.empty() : Optional.of(((Exists.Response) response).stat());
    }

    static NodeData data(@Nullable OpResponse response) {
        GetData.Response data = cast(GetData.Response.class, response);
        return new NodeData(data.data(), data.stat());
    }

    static NodeChildren children(@Nullable OpResponse response) {
        GetChildren2.Response children = cast(GetChildren2.Response.class, response);
        return new NodeChildren(new ArrayList<>(children.children()), children.stat());
    }

    static CreateResult created(@Nullable OpResponse response, Chroot chroot) {
        Create2.Response created = cast(Create2.Response.class, response);
        return new CreateResult(chroot.toClient(created.path()), created.stat());
    }

    static Stat setData(@Nullable OpResponse response) {
        return cast(SetData.Response.class, response).stat();
    }

    static NodeAcl acl(@Nullable OpResponse response) {
        GetAcl.Response acl = cast(GetAcl.Response.class, response);
        return new NodeAcl(new ArrayList<>(acl.acl()), acl.stat());
    }

    static Stat setAcl(@Nullable OpResponse response) {
        return cast(SetAcl.Response.class, response).stat();
    }

    /**
     * Returns only the paths below the chroot. The server matches the prefix as plain text, so it may return others.
     */
    static List<String> ephemerals(@Nullable OpResponse response, Chroot chroot) {
        return cast(GetEphemerals.Response.class, response).ephemerals().stream()
                .filter(chroot::contains)
                .map(chroot::toClient)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    static TransactionResult multi(@Nullable OpResponse response, long zxid, List<Transaction.Step> steps) {
        List<MultiResult> results = cast(Multi.Response.class, response).results();
        refuseFailed(results, steps, zxid);
        List<@Nullable Object> typed = new ArrayList<>(results.size());
        for (int i = 0; i < results.size(); i++) {
            OpResponse body = results.get(i).response();
            if (body instanceof Create2.Response) {
                typed.add(created(body, steps.get(i).chroot()));
            } else {
                typed.add(body instanceof SetData.Response set ? set.stat() : null);
            }
        }
        return new TransactionResult(typed, zxid);
    }

    /**
     * Throws an exception if the transaction failed. In that case every result is an error code: 0 for the operations
     * before the failed one, the actual error for that one, and {@code RUNTIME_INCONSISTENCY} for those after it.
     */
    private static void refuseFailed(List<MultiResult> results, List<Transaction.Step> steps, long zxid) {
        int culprit = -1;
        for (int i = 0; i < results.size(); i++) {
            MultiResult result = results.get(i);
            if (!result.isError()) {
                continue;
            }
            boolean named = result.err() != 0 && result.err() != ErrorCode.RUNTIME_INCONSISTENCY.code();
            if (named || culprit < 0) {
                culprit = i;
            }
            if (named) {
                break;
            }
        }
        if (culprit >= 0) {
            ErrorContext context = new ErrorContext("multi", steps.get(culprit).path(), zxid);
            throw ServerErrorException.of(ErrorCode.of(results.get(culprit).err()), context, culprit);
        }
    }

    static List<ReadResult> multiRead(@Nullable OpResponse response, long zxid, ReadBatch reads) {
        List<MultiResult> results = cast(Multi.Response.class, response).results();
        List<ReadResult> typed = new ArrayList<>(results.size());
        for (int i = 0; i < results.size(); i++) {
            OpResponse body = results.get(i).response();
            ReadBatch.Item item = reads.items().get(i);
            if (body == null) {
                ErrorContext context = new ErrorContext("multiRead", item.path(), zxid);
                typed.add(new ReadResult.Failed(
                        ServerErrorException.of(ErrorCode.of(results.get(i).err()), context)));
            } else if (item.children()) {
                typed.add(new ReadResult.ChildNames(
                        new ArrayList<>(cast(GetChildren.Response.class, body).children())));
            } else {
                typed.add(new ReadResult.Data(data(body)));
            }
        }
        return List.copyOf(typed);
    }

    static <R extends OpResponse> R cast(Class<R> type, @Nullable OpResponse response) {
        return type.cast(Objects.requireNonNull(response, "response"));
    }
}
