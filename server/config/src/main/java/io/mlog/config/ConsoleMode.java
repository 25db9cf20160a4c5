package io.mlog.config;

/** What the console offers. */
public enum ConsoleMode {
    /** FULL for direct requests to a broker on loopback and for authenticated users; else READ. */
    AUTO,
    FULL,
    READ,
    OFF
}
