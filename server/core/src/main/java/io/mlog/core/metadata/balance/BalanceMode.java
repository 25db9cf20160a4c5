package io.mlog.core.metadata.balance;

import io.mlog.core.metadata.image.MetadataImage;

/** What the controller does with the plan. Leaving brokers are drained in every mode. */
public enum BalanceMode {
    /** {@link #ON}, except in an upgraded cluster, whose explicit assignments are not pinned. */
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
        return image.balance().sinceBootstrap() ? ON : ADVISE;
    }
}
