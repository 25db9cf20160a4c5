package io.mlog.cli.terminal;

import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options for TLS and login. They win over the environment, and that over the client file. */
final class LoginOptions {
    @Option(
            names = "--client-config",
            paramLabel = "FILE",
            description =
                    "Client configuration file with addresses, TLS and authentication settings"
                            + " (default: MLOG_CLIENT_CONFIG).")
    private String clientConfig = "";

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description =
                    "Properties file of Kafka's Java client or librdkafka, as for Kafka's tools.")
    private String commandConfig = "";

    @Option(
            names = "--node-config",
            paramLabel = "FILE",
            description =
                    "Authenticate as the broker that uses this configuration file, with all"
                            + " permissions. Use it to recover access.")
    private String nodeConfig = "";

    @Option(
            names = "--tls",
            description = "Use TLS, and trust the CAs in the system's trust store.")
    private boolean tls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "Use TLS, and trust the CAs in this file.")
    private String ca = "";

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            description = "Authenticate with this client certificate or keystore.")
    private String certificate = "";

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "Private key of the client certificate, if it is in a separate file.")
    private String key = "";

    @Option(names = "--login", paramLabel = "USER", description = "Authenticate as this SASL user.")
    private String login = "";

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "File containing the password (default: MLOG_CLIENT_PASSWORD, otherwise"
                            + " prompt).")
    private String passwordFile = "";

    @Option(
            names = "--mechanism",
            paramLabel = "NAME",
            description = "SASL mechanism: SCRAM-SHA-256 (default), SCRAM-SHA-512 or PLAIN.")
    private String mechanism = "";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Authenticate with the OAuth token in this file.")
    private String tokenFile = "";

    /** Known only to be refused without repeating the value. */
    @Option(
            names = {"--password", "--new-password", "--token"},
            arity = "0..1",
            hidden = true)
    private Optional<String> secret = Optional.empty();

    /**
     * A connection as all of them say.
     *
     * @param addresses those of the flag; empty without it
     * @throws IllegalArgumentException with the mistake
     */
    ConnectionConfig.Builder builder(String addresses, Optional<String> context) {
        if (nodeConfig.isEmpty()) {
            if (!clientConfig.isEmpty() && !commandConfig.isEmpty()) {
                throw new IllegalArgumentException(
                        "--client-config and --command-config cannot be combined: keep one");
            }
            return settings(
                            commandConfig.isEmpty() ? clientConfig : commandConfig,
                            addresses,
                            context)
                    .builder();
        }
        Map<String, String> flags = flags(addresses);
        if (!Stream.of(clientConfig, commandConfig, login, passwordFile, mechanism, tokenFile)
                .allMatch(String::isEmpty)) {
            throw new IllegalArgumentException(
                    "--node-config authenticates as the broker and cannot be combined with --client-config, --command-config, --login, --password-file, --mechanism or --token-file");
        }
        return NodeConnection.builder(nodeConfig, flags);
    }

    Optional<Path> commandConfig() {
        return commandConfig.isEmpty() ? Optional.empty() : Optional.of(Path.of(commandConfig));
    }

    /** The settings of a user's connection, without the {@link #commandConfig}. */
    ClientSettings settings(String addresses, Optional<String> context) {
        return settings(clientConfig, addresses, context);
    }

    /** Whether an option names a file, which may have another cluster's addresses. */
    boolean namesConfigFile() {
        return !(clientConfig.isEmpty() && commandConfig.isEmpty() && nodeConfig.isEmpty());
    }

    /** The options that were given, with absolute paths. */
    Map<String, String> forContext(String addresses) {
        if (!nodeConfig.isEmpty() || (!clientConfig.isEmpty() && !commandConfig.isEmpty())) {
            throw new IllegalArgumentException(
                    "a context takes either --client-config or --command-config, and no --node-config");
        }
        Map<String, String> given = new HashMap<>(flags(addresses));
        given.put(Contexts.CLIENT_CONFIG, clientConfig + commandConfig);
        given.values().removeIf(String::isEmpty);
        given.replaceAll((name, value) ->
                name.matches("tls-.*|.*-file|.*-config") ? permanentPath(name, value) : value);
        return given;
    }

    private static String permanentPath(String option, String typed) {
        Path file = Path.of(typed).toAbsolutePath();
        if (!Files.isRegularFile(file)) {
            throw new IllegalArgumentException(
                    "--%s %s does not exist or is not a regular file".formatted(option, file));
        }
        return file.toString();
    }

    /** Prompts for a missing password. */
    private ClientSettings settings(String file, String addresses, Optional<String> context) {
        if (!nodeConfig.isEmpty()) {
            throw new IllegalArgumentException(
                    "this command cannot authenticate as a broker: use --client-config or --login instead of --node-config");
        }
        Map<String, String> flags = flags(addresses);
        ClientSettings below =
                context.isPresent()
                        ? new Contexts(System.getenv()).readWithVariables(context.get())
                        : file.isEmpty()
                                ? ClientSettings.ofEnvironment(System.getenv())
                                : ClientSettings.read(Path.of(file)).withVariables(System.getenv());
        ClientSettings settings =
                below.with(flags).withDefaultAddresses(AddressFile.read(isAnonymous(file, flags)));
        String typed =
                settings.userWithoutPassword()
                        .flatMap(user -> Terminal.askSecret("Password for " + user))
                        .orElse("");
        return settings.with(Map.of("password", typed));
    }

    /** Whether no flag, file or variable can have configured TLS or credentials. */
    private static boolean isAnonymous(String file, Map<String, String> flags) {
        for (String variable : System.getenv().keySet()) {
            if (variable.startsWith("MLOG_CLIENT_")) {
                return false;
            }
        }
        return file.isEmpty() && String.join("", flags.values()).isEmpty();
    }

    private Map<String, String> flags(String addresses) {
        if (secret.isPresent()) {
            throw new IllegalArgumentException(
                    "every user of this machine can see flags: put the secret in a file and use --password-file, --new-password-file or --token-file");
        }
        return Map.of(
                "addrs",
                addresses,
                "tls",
                tls ? "true" : "",
                "tls-ca",
                ca,
                "tls-certificate",
                certificate,
                "tls-key",
                key,
                "login",
                login,
                "password-file",
                passwordFile,
                "mechanism",
                mechanism,
                "token-file",
                tokenFile);
    }
}
