package io.mlog.client;

import io.mlog.model.ScramMechanism;
import io.mlog.protocol.text.TrailingComment;
import io.mlog.protocol.tls.WrongPasswordException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Broker addresses, TLS and authentication settings from a client file, environment variables and
 * flags. Settings added later take precedence. {@code docs/guides/client-configuration.md} lists
 * the names. Immutable.
 *
 * <p>An invalid setting causes an {@link IllegalArgumentException}. Its message says where the
 * setting came from and never contains a secret.
 */
public final class ClientSettings {
    private static final String PREFIX = "MLOG_CLIENT_";
    static final List<String> NAMES =
            List.of(
                    "addrs",
                    "tls",
                    "tls-ca",
                    "tls-certificate",
                    "tls-key",
                    "tls-key-password",
                    "tls-ca-password",
                    "login",
                    "password",
                    "password-file",
                    "mechanism",
                    "token",
                    "token-file");
    private static final List<String> SECRETS =
            List.of("password", "password-file", "token", "token-file");

    private final Map<String, SettingValue> values;
    private final Optional<? extends Supplier<String>> tokenEndpoint;
    private final List<String> warnings;

    ClientSettings(
            Map<String, SettingValue> values,
            Optional<? extends Supplier<String>> tokenEndpoint,
            List<String> warnings) {
        this.values = Map.copyOf(values);
        this.tokenEndpoint = tokenEndpoint;
        this.warnings = List.copyOf(warnings);
    }

    /** No settings. */
    public static ClientSettings none() {
        return new ClientSettings(Map.of(), Optional.empty(), List.of());
    }

    /**
     * Reads a client file of {@code name=value} lines. Relative paths are resolved against the
     * file's directory. Quotes around a value and a comment after it are removed, except from a
     * password.
     *
     * <p>The file can instead have the properties of Kafka's Java client or librdkafka.
     */
    public static ClientSettings read(Path file) {
        String text = SmallFile.text(file);
        if (text.lines().anyMatch(KafkaClientFile::isProperty)) {
            return KafkaClientFile.read(file, text.lines().toList());
        }
        Map<String, SettingValue> found = new HashMap<>();
        Path folder = file.resolveSibling("");
        List<String> lines = text.lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).isEmpty() || lines.get(i).startsWith("#")) {
                continue;
            }
            String[] parts = lines.get(i).split("\\s*=", 2);
            String typed = parts[parts.length - 1];
            boolean isSecret = parts[0].endsWith("password") || parts[0].equals("token");
            SettingValue value =
                    new SettingValue(
                            valueOf(
                                    parts[0],
                                    isSecret
                                            ? typed.replaceFirst("^\\s+", "")
                                            : uncommented(parts[0], typed, folder)),
                            "line " + (i + 1) + " of " + file,
                            folder);
            if (parts.length < 2 || !NAMES.contains(parts[0])) {
                throw value.refused(
                        "expected name=value, where name is one of " + String.join(", ", NAMES));
            }
            if (found.put(parts[0], value) != null) {
                throw value.refused(parts[0] + " is set twice: remove one of the lines");
            }
        }
        return none().overlaid(found);
    }

    /**
     * Reads the file named by {@code MLOG_CLIENT_CONFIG}, if any, and then applies {@link
     * #withVariables}.
     */
    public static ClientSettings ofEnvironment(Map<String, String> environment) {
        String file = unquoted(environment.getOrDefault(PREFIX + "CONFIG", ""));
        return (file.isEmpty() ? none() : read(Path.of(file))).withVariables(environment);
    }

    /**
     * Returns these settings overridden by {@code MLOG_ADDRS} and variables such as {@code
     * MLOG_CLIENT_TLS_CA}. Quotes around a value are removed, except around a password. If Kafka's
     * properties lack the user, it is read from the JAAS file that {@code KAFKA_OPTS} names.
     */
    public ClientSettings withVariables(Map<String, String> environment) {
        Map<String, SettingValue> found = new HashMap<>();
        for (String name : NAMES) {
            String variable =
                    name.equals("addrs")
                            ? "MLOG_ADDRS"
                            : PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
            String text = environment.getOrDefault(variable, "");
            found.put(
                    name,
                    new SettingValue(
                            valueOf(name, text),
                            "the environment variable " + variable,
                            Path.of("")));
        }
        boolean hasSecret =
                SECRETS.stream()
                        .flatMap(name -> Stream.ofNullable(found.get(name)))
                        .anyMatch(value -> !value.text().isEmpty());
        ClientSettings all = (hasSecret ? withoutExemptions() : this).overlaid(found);
        return protocol().startsWith("SASL")
                        && values.containsKey("mechanism")
                        && !hasCredentials(all.values)
                ? all.overlaid(
                        KafkaClientFile.credentialsOfJvm(
                                environment.getOrDefault("KAFKA_OPTS", "")))
                : all;
    }

    /** Returns these settings overridden by the given values. Empty values are ignored. */
    public ClientSettings with(Map<String, String> given) {
        Map<String, SettingValue> found = new HashMap<>();
        given.forEach((name, text) -> {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown setting '" + name + "': use one of " + String.join(", ", NAMES));
            }
            found.put(name, new SettingValue(text, name, Path.of("")));
        });
        return overlaid(found);
    }

    /**
     * Returns these settings without a user, password or token, and with these tokens if they are
     * present. The supplier may block.
     *
     * @hidden For mlog's own modules.
     */
    public ClientSettings withTokens(Optional<Supplier<String>> tokens) {
        Map<String, SettingValue> rest = new HashMap<>(values);
        SECRETS.forEach(rest::remove);
        rest.remove("login");
        rest.remove("mechanism");
        rest.computeIfPresent(
                KafkaClientFile.MECHANISM,
                (name, value) ->
                        tokens.isPresent() && value.text().equals("OAUTHBEARER") ? value : null);
        return new ClientSettings(rest, tokens, warnings);
    }

    /** Returns the value of {@code addrs}, if it is set. */
    public Optional<String> addresses() {
        return find("addrs").map(SettingValue::text);
    }

    /** Returns these settings with the given {@code addrs}, unless they have their own. */
    public ClientSettings withDefaultAddresses(String addresses) {
        return values.containsKey("addrs") ? this : with(Map.of("addrs", addresses));
    }

    /**
     * Returns the user name if no password is set, so that a program can prompt for the password.
     */
    public Optional<String> userWithoutPassword() {
        return find("login")
                .filter(_ -> SECRETS.stream().noneMatch(values::containsKey))
                .map(SettingValue::text);
    }

    /**
     * Returns the settings by name, for configuring another client with them. Paths are resolved,
     * and {@code password-file} and {@code token-file} are replaced by {@code password} and {@code
     * token} with the file's content. The result therefore contains secrets. After Kafka's
     * properties, it can have PEM text instead of a path, and TLS and SASL options under Kafka's
     * names.
     */
    public Map<String, String> resolved() {
        Map<String, String> all = new HashMap<>();
        values.forEach((name, value) -> {
            if (name.endsWith("-file")) {
                all.put(name.replace("-file", ""), SmallFile.secret(value.path()).text());
            } else {
                all.put(
                        name,
                        name.startsWith("tls-") && !name.endsWith("-password") && !value.isPem()
                                ? value.path().toString()
                                : value.text());
            }
        });
        tokenEndpoint.ifPresent(tokens -> all.put("token", tokens.get()));
        return Map.copyOf(all);
    }

    /**
     * Returns the settings for which {@link #linkProperties} returned these properties.
     *
     * @hidden For mlog's own modules.
     */
    public static ClientSettings ofLinkProperties(Map<String, String> properties) {
        return KafkaClientFile.of(properties, "the link's properties");
    }

    /**
     * Returns the TLS and SASL settings as the properties of a cluster link. Reads the files that
     * the settings name, and returns certificates and keys as PEM text. The result contains
     * secrets.
     */
    public Map<String, String> linkProperties() {
        TokenEndpoint endpoint =
                tokenEndpoint.orElse(null) instanceof TokenEndpoint given ? given : null;
        if (endpoint == null
                && (values.containsKey("token")
                        || values.containsKey("token-file")
                        || find(KafkaClientFile.MECHANISM)
                                .filter(it -> it.text().equals("OAUTHBEARER"))
                                .isPresent())) {
            throw new IllegalArgumentException(
                    "a link cannot authenticate with a token that it cannot renew: set sasl.oauthbearer.token.endpoint.url with a client ID and a secret, or use SCRAM, PLAIN or a client certificate");
        }

        Map<String, String> properties =
                new HashMap<>(
                        tls(
                                        (ca, own) -> {
                                            Map<String, String> tls = FileContexts.asPem(ca, own);
                                            Stream.of(
                                                            KafkaClientFile.TLS_VERSIONS,
                                                            KafkaClientFile.CIPHER_SUITES)
                                                    .forEach(name ->
                                                            find(name)
                                                                    .ifPresent(value ->
                                                                            tls.put(
                                                                                    name,
                                                                                    value.text())));
                                            find(KafkaClientFile.HOST_VERIFICATION)
                                                    .ifPresent(none ->
                                                            tls.put(
                                                                    KafkaClientFile
                                                                            .HOST_VERIFICATION,
                                                                    ""));
                                            tls.put(KafkaClientFile.PROTOCOL, "SSL");
                                            return tls;
                                        })
                                .orElse(Map.of(KafkaClientFile.PROTOCOL, "PLAINTEXT")));
        if (endpoint != null) {
            properties.put(
                    KafkaClientFile.PROTOCOL, "SASL_" + properties.get(KafkaClientFile.PROTOCOL));
            properties.put(KafkaClientFile.MECHANISM, "OAUTHBEARER");
            properties.putAll(endpoint.linkProperties());
        } else if (hasCredentials(values) || protocol().startsWith("SASL")) {
            Map<String, String> all = resolved();
            String user = all.get("login");
            String password = all.get("password");
            if (user == null || password == null) {
                throw new IllegalArgumentException(
                        "the source requires a user and a password: set both in sasl.jaas.config, or set login and password");
            }
            properties.put(
                    KafkaClientFile.PROTOCOL, "SASL_" + properties.get(KafkaClientFile.PROTOCOL));
            properties.put(
                    KafkaClientFile.MECHANISM,
                    all.getOrDefault("mechanism", "SCRAM-SHA-256").toUpperCase(Locale.ROOT));
            properties.put("sasl.username", user);
            properties.put("sasl.password", password);
        }
        return Map.copyOf(properties);
    }

    /**
     * Returns a builder with these settings and the defaults for everything else. Reads the files
     * that the settings name, and requests a token if they name a token endpoint.
     */
    public ConnectionConfig.Builder builder() {
        ConnectionConfig.Builder builder = ConnectionConfig.builder().warnings(warnings);
        find("addrs")
                .ifPresent(addresses -> {
                    try {
                        builder.addresses(addresses.text());
                    } catch (IllegalArgumentException e) {
                        throw addresses.refused(String.valueOf(e.getMessage()));
                    }
                });
        tls(this::contexts).ifPresent(builder::tls);
        credentials().ifPresent(builder::login);
        return builder;
    }

    /**
     * A secret in a variable can be meant for another cluster, so Kafka's properties must not send
     * it in plaintext or to an unverified host.
     */
    private ClientSettings withoutExemptions() {
        Map<String, SettingValue> strict = new HashMap<>(values);
        strict.remove(KafkaClientFile.HOST_VERIFICATION);
        if (protocol().equals("SASL_PLAINTEXT")) {
            strict.remove(KafkaClientFile.PROTOCOL);
        }
        return new ClientSettings(strict, tokenEndpoint, warnings);
    }

    /** The {@code security.protocol} of Kafka's properties; otherwise empty. */
    private String protocol() {
        return find(KafkaClientFile.PROTOCOL).map(SettingValue::text).orElse("");
    }

    private static boolean hasCredentials(Map<String, SettingValue> values) {
        return values.containsKey("login") || SECRETS.stream().anyMatch(values::containsKey);
    }

    private Optional<Login> credentials() {
        Optional<Login> login = token().or(this::user);
        SettingValue required = values.get(KafkaClientFile.MECHANISM);
        if (required == null) {
            return login;
        }
        if (login.isEmpty()) {
            throw required.refused(
                    required.text().equals("OAUTHBEARER")
                            ? "OAUTHBEARER requires a token, and callback handlers are not run: set sasl.oauthbearer.token.endpoint.url, or use --token-file"
                            : required.text()
                                    + " requires a user: set username and password in sasl.jaas.config, or use --login");
        }
        return protocol().equals("SASL_PLAINTEXT")
                ? login.map(given -> given.allowingPlaintextFor(required.text()))
                : login;
    }

    /**
     * A secret goes with its user, and a key with its certificate: neither is tried for another.
     */
    private ClientSettings overlaid(Map<String, SettingValue> above) {
        above.values().removeIf(value -> value.text().isEmpty());
        List<String> secrets = SECRETS.stream().filter(above::containsKey).toList();
        if (secrets.size() > 1) {
            throw new IllegalArgumentException(
                    String.join(" and ", secrets) + " cannot be set together: keep one");
        }
        Map<String, SettingValue> all = new HashMap<>(values);
        if (!secrets.isEmpty() || changes(above, "login")) {
            SECRETS.forEach(all::remove);
        }
        if (above.containsKey("login")) {
            all.remove("token");
            all.remove("token-file");
        }
        if (changes(above, "tls-certificate")) {
            all.remove("tls-key");
        }
        if (above.containsKey("tls-ca") || above.containsKey("tls-certificate")) {
            all.remove("tls");
        }
        all.putAll(above);
        return new ClientSettings(
                all, hasCredentials(above) ? Optional.empty() : tokenEndpoint, warnings);
    }

    /** Removes a comment, unless it is part of a file's name or of a user such as "till #2". */
    static String uncommented(String name, String text, Path folder) {
        boolean isName = name.matches("login|sasl\\.username") && !text.matches(".*\\s#(\\s.*)?");
        return !TrailingComment.isIn(text) || isName || SmallFile.exists(folder, text.strip())
                ? text
                : TrailingComment.remove(text);
    }

    /**
     * The value in a file or variable. Quotes and spaces can be part of a password, so a password
     * loses only its line ending.
     */
    private static String valueOf(String name, String text) {
        return switch (name) {
            case "password", "tls-key-password", "tls-ca-password" ->
                    text.replaceFirst("[\\r\\n]+\\z", "");
            case "addrs" ->
                    Arrays.stream(unquoted(text).split(",", -1))
                            .map(ClientSettings::unquoted)
                            .collect(Collectors.joining(","));
            default -> unquoted(text);
        };
    }

    /** Removes one pair of enclosing quotes, by the same rule as the broker's configuration. */
    static String unquoted(String text) {
        String value = text.strip();
        return isQuoted(value) && value.indexOf(value.charAt(0), 1) == value.length() - 1
                ? value.substring(1, value.length() - 1).strip()
                : value;
    }

    private static boolean isQuoted(String text) {
        return text.matches("(?s)\".*\"|'.*'");
    }

    private boolean changes(Map<String, SettingValue> above, String name) {
        SettingValue next = above.get(name);
        return next != null
                && find(name).filter(old -> !old.text().equals(next.text())).isPresent();
    }

    private <T> Optional<T> tls(
            BiFunction<Optional<FileContexts.Source>, Optional<FileContexts.Own>, T> reader) {
        String password = find("tls-key-password").map(SettingValue::text).orElse("");
        String caPassword = find("tls-ca-password").map(SettingValue::text).orElse(password);
        Optional<FileContexts.Source> ca = find("tls-ca").map(file -> file.source(caPassword));
        Optional<SettingValue> key = find("tls-key");
        Optional<FileContexts.Own> own =
                find("tls-certificate")
                        .map(certificate ->
                                new FileContexts.Own(
                                        certificate.source(password),
                                        key.orElse(certificate).source(password)));
        if (key.isPresent() && own.isEmpty()) {
            throw key.get().refused("a private key requires a certificate: set tls-certificate");
        }
        boolean wanted =
                find("tls").map(ClientSettings::truth).orElse(ca.isPresent() || own.isPresent());
        if (!wanted && protocol().endsWith("SSL")) {
            throw find("tls")
                    .or(() -> find(KafkaClientFile.PROTOCOL))
                    .orElseThrow()
                    .refused(
                            "TLS cannot be turned off, because security.protocol is " + protocol());
        }
        try {
            return wanted ? Optional.of(reader.apply(ca, own)) : Optional.empty();
        } catch (IllegalArgumentException e) {
            throw e.getCause() instanceof WrongPasswordException && !protocol().isEmpty()
                    ? new IllegalArgumentException(
                            e.getMessage()
                                    + " (in Kafka's properties: ssl.key.password, ssl.keystore.password or ssl.truststore.password)",
                            e)
                    : e;
        }
    }

    private Tls contexts(Optional<FileContexts.Source> ca, Optional<FileContexts.Own> own) {
        return Tls.of(
                new FileContexts(ca, own),
                find(KafkaClientFile.TLS_VERSIONS),
                find(KafkaClientFile.CIPHER_SUITES),
                find(KafkaClientFile.HOST_VERIFICATION)
                        .filter(value -> value.text().equals("none"))
                        .isEmpty());
    }

    private static boolean truth(SettingValue value) {
        if (!value.text().matches("(?i)true|false")) {
            throw value.refused("expected true or false, not '" + value.text() + "'");
        }
        return Boolean.parseBoolean(value.text());
    }

    private Optional<Login> token() {
        if (tokenEndpoint.isPresent()) {
            // The first request is made here, so that a wrong setting is reported immediately.
            Objects.requireNonNull(tokenEndpoint.get().get());
            return tokenEndpoint.map(tokens -> Login.token(tokens, true));
        }
        return find("token")
                .map(token -> Login.token(token::text))
                .or(() -> find("token-file").map(file -> tokenFrom(file.path())));
    }

    /** Whoever issues tokens replaces the file; a pipe can be read only once. */
    private static Login tokenFrom(Path file) {
        SmallFile.Secret first = SmallFile.secret(file);
        return Login.token(
                        file.toFile().isFile() ? () -> SmallFile.secret(file).text() : first::text)
                .withDiagnostics(first.warning(), "");
    }

    private Optional<Login> user() {
        Optional<SmallFile.Secret> password =
                find("password")
                        .map(value -> new SmallFile.Secret(value.text(), Optional.empty()))
                        .or(() -> find("password-file").map(file -> SmallFile.secret(file.path())));
        Optional<String> user = find("login").map(SettingValue::text);
        if (user.isEmpty() && password.isPresent()) {
            throw new IllegalArgumentException(
                    "a password is set without a user: set login to the user name");
        }
        return user.map(name ->
                login(
                        name,
                        password.orElseThrow(() ->
                                new IllegalArgumentException(
                                        "user '%s' has no password: set password-file or the environment variable %sPASSWORD"
                                                .formatted(name, PREFIX)))));
    }

    private Login login(String user, SmallFile.Secret password) {
        return byMechanism(user, password.text())
                .withDiagnostics(password.warning(), failureHint(password.text()));
    }

    private static String failureHint(String password) {
        if (isQuoted(password)) {
            return " (the password begins and ends with quotes, which count as part of it)";
        }
        return TrailingComment.isIn(password)
                ? " (a comment after a password counts as part of it)"
                : "";
    }

    private Login byMechanism(String user, String password) {
        SettingValue mechanism = values.get("mechanism");
        if (mechanism == null) {
            return Login.scram(user, password);
        }
        return switch (mechanism.text().toUpperCase(Locale.ROOT)) {
            case "SCRAM-SHA-256" -> Login.scram(user, password);
            case "SCRAM-SHA-512" -> Login.scram(ScramMechanism.SHA_512, user, _ -> password);
            case "PLAIN" -> Login.plain(user, password);
            default ->
                    throw mechanism.refused(
                            "unknown SASL mechanism '"
                                    + mechanism.text()
                                    + "': use SCRAM-SHA-256, SCRAM-SHA-512 or PLAIN");
        };
    }

    private Optional<SettingValue> find(String name) {
        return Optional.ofNullable(values.get(name));
    }
}
