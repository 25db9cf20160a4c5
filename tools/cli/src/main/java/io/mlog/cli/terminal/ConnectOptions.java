package io.mlog.cli.terminal;

import io.mlog.client.ConnectionConfig;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options for a command's connection to the cluster. */
public final class ConnectOptions extends BrokerOptions {
    private static final String VARIABLE = "MLOG_TIMEOUT";

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            description =
                    "How long to retry a request: seconds, or a number with a unit, such as"
                            + " 500ms or 2m. Default: MLOG_TIMEOUT, then 30s.")
    private Optional<Duration> timeout = Optional.empty();

    /** How long the user wants to wait; empty for the command's own limits. */
    public Optional<Duration> timeout() {
        return timeout.or(() -> variable(VARIABLE).map(this::read));
    }

    /**
     * The connection of a command that reports failed requests itself, and has its own default
     * timeout.
     */
    public ConnectionConfig quietConnection(Duration defaultTimeout) {
        return connection().toBuilder()
                .notices(_ -> {})
                .requestTimeout(timeout().orElse(defaultTimeout))
                .build();
    }

    private Duration read(String text) {
        try {
            return new TimeSpan().convert(text);
        } catch (TypeConversionException e) {
            throw refused("the environment variable " + VARIABLE + ": " + e.getMessage());
        }
    }

    @Override
    protected ConnectionConfig.Builder configure(ConnectionConfig.Builder config) {
        timeout().ifPresent(config::requestTimeout);
        return super.configure(config);
    }
}
