/**
 * Compares the servers of Baton and Apache ZooKeeper. The same workloads run on both in alternation within one run,
 * since separate runs on one machine differ too much. The report has the medians and ranges of the rounds, and compares
 * the ratios with the goals.
 *
 * <p>To add a workload under load, add a constant to {@link dev.baton.benchmarks.compare.LoadWorkload}. A workload with
 * separate server processes belongs to {@link dev.baton.benchmarks.compare.LifeWorkload}. A fault of an ensemble
 * belongs to {@link dev.baton.benchmarks.compare.OutageWorkload}. Add its goals, if any, to
 * {@link dev.baton.benchmarks.compare.Goals}.
 */
@NullMarked
package dev.baton.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
