package org.springframework.samples.clinic;

import dev.baton.spring.annotation.ClusterScheduled;

/**
 * A job in an application that started out as one of Spring's samples, such as PetClinic, and kept its package name.
 */
public class Reminders {
    @ClusterScheduled(name = "reminders", cron = "@yearly")
    public void send() {}
}
