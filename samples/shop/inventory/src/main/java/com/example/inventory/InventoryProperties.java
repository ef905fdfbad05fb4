package com.example.inventory;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.stereotype.Component;

/**
 * The inventory settings, which are refreshed when the configuration in the ensemble changes. That requires setters, so
 * this cannot be a record.
 */
@Component
@ConfigurationProperties("inventory")
public class InventoryProperties {
    private Duration pickingTime = Duration.ZERO;

    /** Returns how long it takes to fetch an item from its shelf. */
    public Duration getPickingTime() {
        return pickingTime;
    }

    public void setPickingTime(Duration pickingTime) {
        this.pickingTime = pickingTime;
    }
}
