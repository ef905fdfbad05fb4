package dev.baton.spring.internal;

import org.springframework.core.env.Environment;

/** Spring Boot's switch for virtual threads. Its {@code Threading} is in different packages in versions 3 and 4. */
public final class VirtualThreadSwitch {
    private VirtualThreadSwitch() {}

    public static boolean isOn(Environment environment) {
        return environment.getProperty("spring.threads.virtual.enabled", boolean.class, false);
    }
}
