package io.mlog.cli.link;

import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.services.text.Unit;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that define a link. */
final class SourceOptions {

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    @Option(
            names = "--from",
            paramLabel = "HOST:PORT,...",
            split = ",",
            hideParamSyntax = true,
            description = "Bootstrap addresses of the source. The mlog brokers connect to them.")
    List<String> from = new ArrayList<>();

    @Option(
            names = "--source-config",
            paramLabel = "FILE",
            description =
                    "TLS and SASL settings for the source: the properties of a Kafka client, or an mlog client file. The command reads the files that they name.")
    private Optional<Path> config = Optional.empty();

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            description =
                    "Copy the topics whose whole name matches. Can be repeated. A new link copies all topics by default.")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--exclude",
            paramLabel = "REGEX",
            description = "Omit the topics whose whole name matches. Can be repeated.")
    private List<String> exclude = new ArrayList<>();

    @Option(
            names = "--limit",
            paramLabel = "RATE",
            description = "Bandwidth limit in bytes per second, such as 50MB, or none.")
    private Optional<String> limit = Optional.empty();

    List<String> topics() {
        return patterns(topics);
    }

    List<String> exclude() {
        return patterns(exclude);
    }

    /** A topic name has no comma, so a comma outside of brackets separates two patterns. */
    static List<String> patterns(List<String> typed) {
        return typed.stream()
                .flatMap(text -> Stream.of(text.split(",(?![^{\\[]*[}\\]])", -1)))
                .map(String::strip)
                .toList();
    }

    OptionalLong limit() {
        if (limit.isEmpty()) {
            return OptionalLong.empty();
        }
        try {
            long rate = limit.get().equals("none") ? 0 : Unit.BYTES_PER_SECOND.parse(limit.get());
            if (rate >= 0) {
                return OptionalLong.of(rate);
            }
        } catch (IllegalArgumentException e) {
            // The message below also mentions none.
        }
        throw wrong(
                "--limit is '%s', but must be bytes per second such as 500000 or 50MB, or none"
                        .formatted(limit.get()));
    }

    /** Reads {@code --source-config}. Call it once, because the file may be a pipe. */
    Optional<ClientSettings> settings() {
        return config.map(SourceOptions::read);
    }

    /** The {@code MLOG_CLIENT_} variables are meant for this cluster, so they do not apply. */
    static ClientSettings read(Path file) {
        return ClientSettings.read(file)
                .withVariables(
                        Map.of("KAFKA_OPTS", System.getenv().getOrDefault("KAFKA_OPTS", "")));
    }

    /** The properties to send. Warns if their secrets would cross the network in plaintext. */
    static Map<String, String> properties(
            Optional<ClientSettings> settings, ConnectionConfig target) {
        Map<String, String> properties =
                settings.map(ClientSettings::linkProperties).orElse(Map.of());
        if ((properties.containsKey("sasl.mechanism") || properties.containsKey("ssl.keystore.key"))
                && target.tls().isEmpty()
                && !target.addresses().stream()
                        .allMatch(it -> it.host().matches("localhost|127\\.[\\d.]+|::1"))) {
            target.notices().accept("the link's credentials are sent to this cluster without TLS");
        }
        return properties;
    }

    ParameterException wrong(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
