/** Tests of whole ensembles of production servers, in which each test scripts the events step by step. */
package dev.baton.simulation.ensemble;
