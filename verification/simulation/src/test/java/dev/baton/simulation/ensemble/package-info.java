/** Tests of whole ensembles of production servers. Each test controls step by step what happens. */
package dev.baton.simulation.ensemble;
