package io.mlog.config;

/** Whether the gossip port also serves clients. */
public enum GossipPortMode {
    /** On loopback, and in clusters that were bootstrapped with this behavior. */
    AUTO,
    ON,
    OFF
}
