package io.mlog.config;

/** The format of a log event; either way it is one line. */
public enum LogFormat {
    /** For people. */
    TEXT,
    /** A JSON object. */
    JSON
}
