package dev.baton.benchmarks.clients;

/**
 * The sizes of the benchmarks.
 *
 * @param seconds length of a window
 * @param threads number of threads that make blocking calls
 * @param clients number of clients in one process
 * @param cacheNodes number of znodes in the cache
 * @param cacheNodesLarge number of znodes in the large cache
 */
record ClientPlan(double seconds, int threads, int clients, int cacheNodes, int cacheNodesLarge) {}
