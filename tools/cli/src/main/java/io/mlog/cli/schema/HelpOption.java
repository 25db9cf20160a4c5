package io.mlog.cli.schema;

import picocli.CommandLine.Option;

/** The help option of commands in which {@code --version} means the version of a subject. */
final class HelpOption {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    boolean requested;
}
