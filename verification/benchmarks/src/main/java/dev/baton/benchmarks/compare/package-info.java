/**
 * Compares the servers of Baton and Apache ZooKeeper. Each workload alternates between the two within one run, since
 * separate runs on the same machine vary too much. The report shows the median and range over the rounds, and the
 * ratio of the medians.
 *
 * <p>To add a load workload, add a constant to {@link dev.baton.benchmarks.compare.LoadWorkload}. A workload that needs
 * its own server processes belongs in {@link dev.baton.benchmarks.compare.LifeWorkload}, and an ensemble fault in
 * {@link dev.baton.benchmarks.compare.OutageWorkload}.
 */
@NullMarked
package dev.baton.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
