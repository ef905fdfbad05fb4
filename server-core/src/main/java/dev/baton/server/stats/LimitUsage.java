package dev.baton.server.stats;

import dev.baton.server.health.Limit;

/**
 * The use of a limit. Most values are as old as the last sample for the trends.
 *
 * @param max the limit, or 0 if there is none or if only its refusals are known
 * @param refusalCount the requests and connections that the limit has refused since startup
 */
public record LimitUsage(Limit limit, long used, long max, long refusalCount) {}
