/**
 * A bank on PostgreSQL whose lock holders freeze. {@code BankCommand} starts the servers, and a {@code Trial} for each
 * library and {@code Protection}. A trial starts processes of {@code Teller}, which use the library through
 * {@code Locks}, or Baton's starter through {@code StarterTeller}. The method and the results are in
 * {@code docs/evidence/frozen-holders.md}.
 *
 * <p>The subclasses of {@code SpeedBenchmark} measure the bank as a Spring Boot application, without freezes. See
 * {@code docs/evidence/benchmarks.md}.
 */
@NullMarked
package dev.baton.bank;

import org.jspecify.annotations.NullMarked;
