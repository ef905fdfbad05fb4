package dev.baton.benchmarks.clients;

/**
 * The sizes of the client benchmarks.
 *
 * @param seconds the length of a measurement window
 * @param threads the number of threads that make blocking calls
 * @param clients the number of clients in one process
 * @param cacheNodes the number of znodes in the cache
 * @param cacheNodesLarge the number of znodes in the large cache
 */
record ClientPlan(double seconds, int threads, int clients, int cacheNodes, int cacheNodesLarge) {}
