package dev.baton.benchmarks.restarts;

/** What the application does during the restarts. */
enum Activity {
    QUEUE("queue"),
    LOCK("lock and fenced transaction"),
    JOB("fenced job"),
    COUNTER("counter"),
    VALUE("shared value"),
    LEADERSHIP("leadership");

    final String label;

    Activity(String label) {
        this.label = label;
    }
}
