package io.mlog.config;

/** What the console offers. */
public enum ConsoleMode {
    /** FULL on a broker that listens on loopback, and for whoever has logged in; else READ. */
    AUTO,
    FULL,
    READ,
    OFF
}
