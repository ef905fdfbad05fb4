package dev.baton.bank;

/** The addresses of the servers: a JDBC URL, a connect string and a Redis URL. */
record Servers(String postgres, String zooKeeper, String redis) {}
