package io.mlog.cli.terminal;

import picocli.CommandLine.IVersionProvider;

/** The text of {@code --version}. */
public final class Version {
    private Version() {}

    /** What is told of the version, in one line. */
    public static String line() {
        return "mlog " + io.mlog.broker.Version.VERSION + ", Java " + Runtime.version().feature();
    }

    /** Tells it to the command line library. */
    public static final class Provider implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {line()};
        }
    }
}
