package io.mlog.cli.terminal;

/** The format of a command's result. */
public enum Output {
    /** For people. */
    PLAIN,
    /** For scripts: a JSON object on each line. */
    JSON
}
