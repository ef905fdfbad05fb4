package dev.baton.bank;

import javax.sql.DataSource;

/** The libraries that are compared. */
enum Library {
    BATON("Baton, bare Mutex"),
    CURATOR("Curator"),
    REDISSON("Redisson"),
    SPRING("Spring Integration");

    private final String label;

    Library(String label) {
        this.label = label;
    }

    boolean supports(Protection protection) {
        return switch (protection) {
            case DEFAULT -> this == BATON; // the others have no protection by default, which is the row NONE
            case NONE, CHECK -> true;
            case FENCE -> this != SPRING; // its lock has no token
        };
    }

    String label(Protection protection) {
        return protection == Protection.DEFAULT ? "Baton, Spring starter" : label;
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
