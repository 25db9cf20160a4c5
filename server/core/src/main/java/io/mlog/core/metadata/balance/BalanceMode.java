package io.mlog.core.metadata.balance;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;

/** What the controller does with the plan. Leaving brokers are drained in every mode. */
public enum BalanceMode {
    /**
     * {@link #ON}. Below metadata version 13 it is {@link #ADVISE} in a cluster whose early
     * explicit assignments are not pinned; the raise stores that mode as a setting.
     */
    AUTO,
    /** Carries out the plan. */
    ON,
    /** Adds missing replicas. Shows the rest of the plan, and carries it out on request. */
    ADVISE,
    /** Makes no plan. */
    OFF;

    /** The mode that applies to this cluster; never {@link #AUTO}. */
    public BalanceMode in(MetadataImage image) {
        if (this != AUTO) {
            return this;
        }
        return image.level() >= MetadataLevel.EXPLICIT_BALANCE || image.balance().sinceBootstrap()
                ? ON
                : ADVISE;
    }
}
