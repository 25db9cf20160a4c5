package io.mlog.config;

/** The level of the broker's own log. Libraries log at most WARN, whatever this says. */
public enum LogLevel {
    ERROR,
    WARN,
    INFO,
    DEBUG,
    TRACE
}
