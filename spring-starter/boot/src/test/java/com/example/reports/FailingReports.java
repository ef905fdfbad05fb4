package com.example.reports;

import dev.baton.spring.annotation.ClusterScheduled;
import java.util.stream.Stream;

/** A job that fails deep in the JDK. It is outside Baton's packages, whose frames a stack trace leaves out. */
public class FailingReports {
    @ClusterScheduled(name = "report", fixedDelayString = "3650d")
    public int send() {
        return total(5);
    }

    private int total(int depth) {
        if (depth > 0) {
            return total(depth - 1);
        }
        return Stream.of("forty-two").mapToInt(Integer::parseInt).sum();
    }
}
