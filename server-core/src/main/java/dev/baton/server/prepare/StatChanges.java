package dev.baton.server.prepare;

import dev.baton.server.tree.StoredStat;

/** Computes a znode's new stat after a transaction. */
final class StatChanges {
    private StatChanges() {}

    static StoredStat withChildChange(StoredStat s, int cversion, long pzxid) {
        return new StoredStat(
                s.czxid(),
                s.mzxid(),
                s.ctime(),
                s.mtime(),
                s.version(),
                cversion,
                s.aversion(),
                s.ephemeralOwner(),
                pzxid);
    }

    static StoredStat withData(StoredStat s, int version, long zxid, long wallMillis) {
        return new StoredStat(
                s.czxid(),
                zxid,
                s.ctime(),
                wallMillis,
                version,
                s.cversion(),
                s.aversion(),
                s.ephemeralOwner(),
                s.pzxid());
    }

    static StoredStat withAcl(StoredStat s, int aversion) {
        return new StoredStat(
                s.czxid(),
                s.mzxid(),
                s.ctime(),
                s.mtime(),
                s.version(),
                s.cversion(),
                aversion,
                s.ephemeralOwner(),
                s.pzxid());
    }
}
