package io.mlog.cli.server;

import io.mlog.config.Setting;
import io.mlog.config.Settings;

/** The text of {@code mlog server --help}, made from the table of settings. */
final class ServerHelp {
    private static final int WIDTH = 100;
    private static final String INDENT = "      ";

    private ServerHelp() {}

    static String text() {
        StringBuilder out = new StringBuilder();
        out.append(
                """
                Usage: mlog server [FLAG]…
                Run a broker until it receives SIGTERM or you press Ctrl-C.

                Each setting can be given as a flag (--rpc-port 9094), an environment variable (MLOG_RPC_PORT=9094)
                or a line in the configuration file (rpc-port=9094). Flags override environment variables, which
                override the file.

                """);
        row(
                out,
                "--config FILE",
                "",
                "Configuration file with one name=value per line; # starts a comment. Can also be set with MLOG_CONFIG.");
        for (Setting<?> setting : Settings.all()) {
            row(
                    out,
                    setting.flag()
                            + (setting.isSwitch() ? "[=" : " ")
                            + setting.kind().placeholder()
                            + (setting.isSwitch() ? "]" : ""),
                    setting.defaultText().map(text -> " (default: " + text + ")").orElse(""),
                    setting.meaning());
        }
        row(out, "--verbose", "", "Print the stack trace if the broker fails to start.");
        out.append(
                """

                Examples:
                  mlog server --data-dir /var/lib/mlog
                  mlog security init --dir secure --hosts log1 && mlog server --config secure/log1/mlog.conf
                  mlog server --insecure --bind-addr 0.0.0.0:9092 --data-dir /var/lib/mlog
                  MLOG_FLUSH=os MLOG_LOG_LEVEL=debug mlog server --rpc-port 0
                """);
        return out.toString();
    }

    private static void row(StringBuilder out, String flag, String defaultText, String meaning) {
        out.append("  ").append(flag).append(defaultText).append('\n').append(INDENT);
        int column = INDENT.length();
        for (String word : meaning.split(" ")) {
            if (column + word.length() + 1 > WIDTH) {
                out.append('\n').append(INDENT);
                column = INDENT.length();
            }
            out.append(word).append(' ');
            column += word.length() + 1;
        }
        out.setLength(out.length() - 1);
        out.append('\n');
    }
}
