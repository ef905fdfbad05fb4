package dev.baton.bank;

import javax.sql.DataSource;

/** The libraries that are compared. */
enum Library {
    BATON("Baton"),
    CURATOR("Curator"),
    REDISSON("Redisson"),
    SPRING("Spring Integration");

    final String label;

    Library(String label) {
        this.label = label;
    }

    boolean supports(Protection protection) {
        return this != SPRING || protection != Protection.FENCE; // its lock has no token
    }

    Locks connect(Servers servers, DataSource database, Protection protection) {
        return switch (this) {
            case BATON -> new BatonLocks(servers.zooKeeper());
            case CURATOR -> new CuratorLocks(servers.zooKeeper(), protection);
            case REDISSON -> new RedissonLocks(servers.redis(), protection);
            case SPRING -> new SpringLocks(database);
        };
    }
}
