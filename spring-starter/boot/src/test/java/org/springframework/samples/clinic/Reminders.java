package org.springframework.samples.clinic;

import dev.baton.spring.annotation.ClusterScheduled;

/** A job in an application that began as one of Spring's samples, such as PetClinic, and has kept the package. */
public class Reminders {
    @ClusterScheduled(name = "reminders", cron = "@yearly")
    public void send() {}
}
