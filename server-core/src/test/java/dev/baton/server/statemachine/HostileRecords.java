package dev.baton.server.statemachine;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.server.txn.DeleteTxn;
import dev.baton.server.txn.MultiTxn;
import dev.baton.server.txn.SubTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.txn.TxnDigest;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.wire.SideMessage;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Ping;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Generates records that a hostile member or client could send, with plausible, extreme and random field values. The
 * types are found by reflection, so the tests automatically cover new messages and operations.
 */
public final class HostileRecords {
    private static final List<Class<? extends OpRequest>> WRITES = List.of(
            CreateRequest.class,
            Delete.Request.class,
            SetData.Request.class,
            SetAcl.Request.class,
            Multi.Request.class);

    private static final String[] PATHS = {"/a", "/a/b", "/a/b/c", "/q", "/q/a", "/q/a-", "/zookeeper/quota/q"};
    private static final String[] TEXTS = {
        "",
        "/",
        "//",
        "/a/",
        "a",
        "a/b",
        "/.",
        "/\0",
        "/\uD83D",
        "/zookeeper",
        "/zookeeper/config",
        "/zookeeper/quota",
        "/zookeeper/quota/q/zookeeper_limits",
        "/zookeeper/quota/q/zookeeper_stats",
        "count=1,bytes=-1",
        "count=x",
        "count=9223372036854775807,bytes=9223372036854775807",
        "world",
        "anyone",
        "ip",
        "1.2.3.4/99",
        "digest",
        "server.1=host1:2888:3888:participant;2181\nversion=ffffffff",
        "server.1=host1:2888:3888\nserver.2=host2:2888:3888\nserver.3=host3:2888:3888\nversion=100000000",
        "server.2=host2:2888:3888:observer\nversion=7fffffffffffffff",
        "server.2=host2:2888:3888|host4:2888:3888",
        "server.2=host2:2888:3888\ngroup.1=2\nweight.2=0",
        "nonsense",
    };

    private final Random random;

    /** Numbers that are meaningful to the server under test: zxids, session ids and member ids. */
    private final List<Long> known = new ArrayList<>(List.of(0L, 1L, 2L, 3L));

    public HostileRecords(Random random) {
        this.random = random;
    }

    /** Adds a number that later records may contain. */
    public void learn(long number) {
        if (known.size() > 40) {
            known.remove(4 + random.nextInt(30));
        }
        known.add(number);
    }

    /** Returns a random record of this type, or of one of its subtypes. */
    public <T> T any(Class<T> type) {
        if (type == TxnEntry.class) {
            return type.cast(txn(number()));
        }
        if (type == PeerMessage.Request.class && random.nextInt(4) > 0) {
            return type.cast(forwarded(any(OpRequest.class)));
        }
        if (type == PeerMessage.Side.class) {
            byte[] payload = any(SideMessage.class).encode().payload();
            return type.cast(new PeerMessage.Side(random.nextInt(4) == 0 ? corrupted(payload) : payload));
        }
        if (type.isSealed()) {
            // Side messages have several types of their own, which should each be as likely as any other message.
            if (type == PeerMessage.class && random.nextInt(6) == 0) {
                return type.cast(any(PeerMessage.Side.class));
            }
            Class<?>[] subtypes = type.getPermittedSubclasses();
            return type.cast(any(subtypes[random.nextInt(subtypes.length)]));
        }
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        while (true) {
            Object[] values = Arrays.stream(components)
                    .map(component -> value(component.getGenericType()))
                    .toArray();
            try {
                return type.getDeclaredConstructor(types).newInstance(values);
            } catch (InvocationTargetException e) {
                // The constructor rejects these values, so they cannot occur in a decoded record either.
                continue;
            } catch (ReflectiveOperationException e) {
                throw new AssertionError(e);
            }
        }
    }

    /** Returns a request as the server decodes it, or null if the server cannot decode it. */
    public OpRequest request() {
        Class<? extends OpRequest> type =
                random.nextInt(3) == 0 ? OpRequest.class : WRITES.get(random.nextInt(WRITES.size()));
        OpRequest made = any(type);
        WireWriter out = new WireWriter();
        made.writeTo(out);
        byte[] bytes = out.toByteArray();
        try {
            return made.op().decodeRequest(new WireReader(random.nextInt(10) == 0 ? corrupted(bytes) : bytes));
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    /** Returns the message with which a learner forwards a request, perhaps of a session that it does not own. */
    private PeerMessage.Request forwarded(OpRequest request) {
        WireWriter body = new WireWriter();
        request.writeTo(body);
        List<AclId> ids = random.nextBoolean() ? null : List.of(any(AclId.class));
        return new PeerMessage.Request(
                number(), random.nextInt(12), request.op().code(), body.toByteArray(), ids);
    }

    /**
     * Returns a log entry with a well-formed but random transaction, which is unlikely to make sense for the current
     * state.
     */
    public LogEntry entry(long zxid) {
        WireWriter out = new WireWriter();
        txn(zxid).encode(out);
        return new LogEntry(zxid, out.toByteArray());
    }

    /** Returns a copy of the bytes in which a few are changed, removed or inserted. */
    public byte[] corrupted(byte[] bytes) {
        byte[] copy = Arrays.copyOf(bytes, random.nextInt(4) == 0 ? random.nextInt(bytes.length + 9) : bytes.length);
        for (int i = random.nextInt(4); i > 0 && copy.length > 0; i--) {
            copy[random.nextInt(copy.length)] = (byte) (random.nextBoolean() ? random.nextInt() : -random.nextInt(2));
        }
        return copy;
    }

    private TxnEntry txn(long zxid) {
        Txn body = any(Txn.class);
        List<TxnType> types = Arrays.stream(TxnType.values())
                .filter(type -> type.kind() == body.kind())
                .toList();
        TxnType type = types.get(random.nextInt(types.size()));
        TxnHeader header = new TxnHeader(number(), random.nextInt(12), zxid, number(), type);
        return new TxnEntry(header, body, random.nextBoolean() ? null : any(TxnDigest.class));
    }

    /** Returns a number that is meaningful to the server, close to such a number, or arbitrary. */
    public long number() {
        long near = known.get(random.nextInt(known.size()));
        return switch (random.nextInt(10)) {
            case 0 -> random.nextLong();
            case 1 -> random.nextBoolean() ? Long.MAX_VALUE : Long.MIN_VALUE;
            case 2 -> near + 1;
            case 3 -> near - 1;
            case 4 -> near + (1L << 32) & -1L << 32;
            default -> near;
        };
    }

    private Object value(Type type) {
        if (type instanceof ParameterizedType map && map.getRawType() == SortedMap.class) {
            SortedMap<Long, Object> entries = new TreeMap<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                entries.put(number(), value(map.getActualTypeArguments()[1]));
            }
            return entries;
        }
        if (type instanceof ParameterizedType list) {
            if (list.getActualTypeArguments()[0] == Acl.class && random.nextInt(4) > 0) {
                return Acl.OPEN;
            }
            List<Object> values = new ArrayList<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                values.add(value(list.getActualTypeArguments()[0]));
            }
            return values;
        }
        Class<?> simple = (Class<?>) type;
        if (simple == OpRequest.class || simple == SubTxn.class) {
            return part(simple);
        } else if (simple == long.class || simple == Long.class) {
            return number();
        } else if (simple == int.class) {
            return random.nextInt(4) > 0 ? random.nextInt(8) - 1 : (int) number();
        } else if (simple == boolean.class || simple == Boolean.class) {
            return random.nextBoolean();
        } else if (simple == String.class) {
            return random.nextBoolean() ? PATHS[random.nextInt(PATHS.length)] : TEXTS[random.nextInt(TEXTS.length)];
        } else if (simple == byte[].class) {
            return bytes();
        } else if (simple.isEnum()) {
            return simple.getEnumConstants()[random.nextInt(simple.getEnumConstants().length)];
        } else if (simple == LogEntry.class) {
            return random.nextInt(4) == 0 ? new LogEntry(number(), bytes()) : entry(number());
        }
        return any(simple);
    }

    /** Returns a random operation for a multi. */
    private Object part(Class<?> type) {
        if (type == OpRequest.class) {
            List<OpCode> allowed = Arrays.stream(OpCode.values())
                    .filter(op -> op.spec().inMulti() || op.spec().inMultiRead())
                    .toList();
            OpCode wanted = allowed.get(random.nextInt(allowed.size()));
            Class<?>[] types = OpRequest.class.getPermittedSubclasses();
            OpRequest request = any(Ping.Request.class);
            while (request.op() != wanted) {
                Class<?> next = types[random.nextInt(types.length)];
                request = next == Multi.Request.class || next == MultiRead.Request.class
                        ? request
                        : (OpRequest) any(next);
            }
            return request;
        }
        List<TxnType> allowed =
                Arrays.stream(TxnType.values()).filter(TxnType::allowedInMulti).toList();
        TxnType wanted = allowed.get(random.nextInt(allowed.size()));
        Class<?>[] types = Txn.class.getPermittedSubclasses();
        Txn body = any(DeleteTxn.class);
        while (body.kind() != wanted.kind()) {
            Class<?> next = types[random.nextInt(types.length)];
            body = next == MultiTxn.class ? body : (Txn) any(next);
        }
        return new SubTxn(wanted, body);
    }

    private byte[] bytes() {
        if (random.nextInt(3) > 0) {
            return TEXTS[random.nextInt(TEXTS.length)].getBytes(StandardCharsets.UTF_8);
        }
        byte[] bytes = new byte[random.nextInt(40)];
        random.nextBytes(bytes);
        return bytes;
    }
}
