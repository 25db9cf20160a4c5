package io.mlog.broker.config;

import static io.mlog.broker.config.SettingForms.choice;
import static io.mlog.broker.config.SettingForms.flag;
import static io.mlog.broker.config.SettingForms.number;

import io.mlog.broker.config.SecurityConfig.Acls;
import io.mlog.broker.config.SecurityConfig.Demand;
import io.mlog.broker.config.SecurityConfig.Tls;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The part of the table of {@link Settings} about TLS, logins and ACLs. */
public final class SecuritySettings {
    public static final Setting<String> TLS_CERTIFICATE =
            file(
                    "tls-certificate",
                    "The broker's certificate, followed by any intermediate certificates. Enables TLS. The file is reloaded when it changes.");
    public static final Setting<String> TLS_KEY =
            file(
                    "tls-key",
                    "The private key of tls-certificate, in unencrypted PKCS#8 format. The file is reloaded when it changes.");
    public static final Setting<String> TLS_CA =
            file(
                    "tls-ca",
                    "CA certificates used to verify other brokers and clients. If unset, brokers use Java's default trust store and do not request client certificates. The file is reloaded when it changes.");
    public static final Setting<Tls> TLS =
            choice(
                    "tls",
                    Tls.REQUIRED,
                    Tls.class,
                    "Applies when tls-certificate is set. required: reject plaintext connections; optional: accept both TLS and plaintext.");
    public static final Setting<Demand> TLS_CLIENT_CERTIFICATES =
            choice(
                    "tls-client-certificates",
                    Demand.OPTIONAL,
                    Demand.class,
                    "Whether clients may (optional) or must (required) present a certificate signed by tls-ca. The certificate's subject becomes the client's principal.");
    public static final Setting<Demand> LOGIN =
            choice(
                    "login",
                    Demand.OFF,
                    Demand.class,
                    "Whether clients may (optional) or must (required) authenticate. Requires cluster-key, which brokers use to authenticate to each other.");
    public static final Setting<Long> LOGIN_LIFETIME_MS =
            number(
                    "login-lifetime-ms",
                    0,
                    0,
                    Integer.MAX_VALUE,
                    "ms",
                    "Time within which a connection must re-authenticate. With 0, re-authentication is required only when an OAuth token expires.");
    public static final Setting<Boolean> PLAIN_WITHOUT_TLS =
            flag(
                    "plain-without-tls",
                    false,
                    "Accept passwords (PLAIN) and tokens (OAUTHBEARER) on plaintext connections, where they can be intercepted.");
    public static final Setting<String> BOOTSTRAP_USER =
            text(
                    "bootstrap-user",
                    "[^:\\p{Cc}]{1,255}:.+",
                    "a user name, a colon and the path of a password file",
                    "NAME:FILE",
                    "The first user, created at startup if the cluster has no users. This user is a super user.");
    public static final Setting<String> OAUTH_KEYS =
            text(
                    "oauth-keys",
                    "\\P{Cc}+",
                    "the path of a file or an https URL",
                    "FILE|URL",
                    "The JSON Web Key Set (JWKS) used to verify tokens. Enables OAUTHBEARER.");
    public static final Setting<String> OAUTH_ISSUER =
            text(
                    "oauth-issuer",
                    "\\P{Cc}+",
                    "any text",
                    "TEXT",
                    "Required value of a token's iss claim.");
    public static final Setting<String> OAUTH_AUDIENCE =
            text(
                    "oauth-audience",
                    "\\P{Cc}+",
                    "any text",
                    "TEXT",
                    "Value that a token's aud claim must contain.");
    public static final Setting<Acls> ACLS =
            choice(
                    "acls",
                    Acls.OFF,
                    Acls.class,
                    "Authorization mode. on: deny operations that no ACL allows; trial: log such operations, but allow them; off: allow everything.");
    public static final Setting<String> SUPER_USERS =
            text(
                    "super-users",
                    "(?!.*,\\s*User:)User:[^;]+(;\\s*User:[^;]+)*;?",
                    "principals such as User:admin, separated by semicolons",
                    "User:NAME;...",
                    "Principals that are allowed every operation, regardless of ACLs.");
    public static final Setting<Secret> METRICS_TOKEN =
            new Setting<>(
                    "metrics-token",
                    new ValueKind.Hidden(
                            Pattern.compile("[\\x21-\\x7E]{16,256}"),
                            "16 to 256 visible characters",
                            "TOKEN"),
                    Optional.empty(),
                    "Bearer token that grants access to /metrics and /safe-to-stop.");
    public static final Setting<List<String>> HTTP_HOSTS =
            new Setting<>(
                    "http-hosts",
                    new ValueKind.Repeated<>(new ValueKind.Host()),
                    Optional.empty(),
                    "Host names accepted in HTTP requests, in addition to IP addresses, localhost and the advertised names.");
    public static final Setting<NodeConfig.Sealing> SEALING =
            choice(
                    "sealing",
                    NodeConfig.Sealing.REQUIRED,
                    NodeConfig.Sealing.class,
                    "Encryption of gossip and Raft when cluster-key is set. required: reject nodes that have no key; optional: use plaintext with those nodes.");
    public static final Setting<Boolean> INSECURE =
            flag(
                    "insecure",
                    false,
                    "Allow a new cluster to listen on non-loopback addresses without TLS, authentication and a cluster key.");

    static final List<Setting<?>> ALL =
            List.of(
                    TLS_CERTIFICATE,
                    TLS_KEY,
                    TLS_CA,
                    TLS,
                    TLS_CLIENT_CERTIFICATES,
                    LOGIN,
                    LOGIN_LIFETIME_MS,
                    PLAIN_WITHOUT_TLS,
                    BOOTSTRAP_USER,
                    OAUTH_KEYS,
                    OAUTH_ISSUER,
                    OAUTH_AUDIENCE,
                    ACLS,
                    SUPER_USERS,
                    METRICS_TOKEN,
                    HTTP_HOSTS,
                    SEALING,
                    INSECURE);

    private SecuritySettings() {}

    private static Setting<String> file(String name, String meaning) {
        return text(name, "[\\P{Cc}\\r\\n]+", "the path of a PEM file", "FILE", meaning);
    }

    private static Setting<String> text(
            String name, String form, String allowed, String placeholder, String meaning) {
        return new Setting<>(
                name,
                new ValueKind.Name(Pattern.compile(form), allowed, placeholder),
                Optional.empty(),
                meaning);
    }
}
