package io.mlog.config;

import static io.mlog.config.SecuritySettings.password;
import static io.mlog.config.SecuritySettings.text;
import static io.mlog.config.Setting.Trait.CLUSTER_WIDE;
import static io.mlog.config.Setting.Trait.INHERITED;
import static io.mlog.config.SettingForms.flag;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The part of the table of {@link Settings} about groups, single sign-on, Kubernetes and Kerberos.
 */
public final class IdentitySettings {
    private static final String TEXT = "\\P{Cc}+";

    public static final Setting<String> GROUPS_CLAIM =
            text(
                            "oauth-groups-claim",
                            TEXT,
                            "a claim, or a path such as realm_access.roles or /realm_access/roles",
                            "CLAIM",
                            "The claim of a token that lists the user's groups. If unset, tokens have no groups.")
                    .with(CLUSTER_WIDE);

    public static final Setting<String> GROUPS_SEPARATOR =
            text(
                            "oauth-groups-separator",
                            "\\p{Punct}|space",
                            "a punctuation character, or the word space",
                            "CHARACTER",
                            "Splits a groups claim that is one text into several groups. If unset, such a text is one group.")
                    .with(CLUSTER_WIDE);

    public static final Setting<String> USER_PREFIX =
            text(
                            "oauth-user-prefix",
                            "[!-~]{1,64}",
                            "a prefix such as sso:",
                            "PREFIX",
                            "Prefix for the names of the users of oauth-issuer, which keeps them apart from users with passwords, certificates or Kerberos.")
                    .with(CLUSTER_WIDE);

    public static final Setting<List<String>> SHARED_USERS =
            list(
                    "oauth-shared-users",
                    TEXT,
                    "a user name",
                    "NAME",
                    "Users who have a password or a certificate, and may also authenticate with a token or a Kerberos ticket.");

    public static final Setting<Boolean> ACCEPT_ID_TOKENS =
            flag(
                            "oauth-accept-id-tokens",
                            false,
                            "Accept ID tokens as access tokens. Every application that receives an ID token with oauth-audience can then act as its user.")
                    .with(CLUSTER_WIDE);

    public static final Setting<List<String>> OTHER_ISSUERS =
            list(
                    "oauth-other-issuers",
                    "[a-z][a-z0-9-]{0,31}=[!-~]+",
                    "a lower-case name, = and an issuer's URL",
                    "NAME=URL",
                    "Further issuers, with the audience and the claims of oauth-issuer. The names of their users and groups begin with NAME and a colon.");

    public static final Setting<String> CLIENT_ID =
            text(
                            "oauth-client-id",
                            TEXT,
                            "any text",
                            "ID",
                            "The console's client ID at oauth-issuer. Enables single sign-on and mlog login.")
                    .with(CLUSTER_WIDE);

    public static final Setting<Secret> CLIENT_SECRET =
            password(
                            "oauth-client-secret",
                            "The secret of oauth-client-id, unless that is a public client.")
                    .with(INHERITED);

    public static final Setting<String> CLI_CLIENT_ID =
            text(
                            "oauth-cli-client-id",
                            TEXT,
                            "any text",
                            "ID",
                            "The public client that mlog login uses. Defaults to oauth-client-id.")
                    .with(CLUSTER_WIDE);

    public static final Setting<Secret> CLI_CLIENT_SECRET =
            password(
                            "oauth-cli-client-secret",
                            "The secret of oauth-cli-client-id, which Google requires even of a public client. The broker gives it to every client, without authentication.")
                    .with(INHERITED);

    public static final Setting<List<String>> PARAMETERS =
            list(
                    "oauth-parameters",
                    "[\\w.-]+=" + TEXT,
                    "a name, = and a value",
                    "NAME=VALUE",
                    "Further parameters of the authorization requests of the console and mlog login, such as audience=mlog.");

    public static final Setting<List<String>> SCOPES =
            list(
                    "oauth-scopes",
                    "[!#-~]+( +[!#-~]+)*",
                    "a scope",
                    "SCOPE",
                    "Scopes that the console and mlog login request in addition to openid and profile. Many providers issue refresh tokens only for offline_access.");

    public static final Setting<String> KUBERNETES_AUDIENCE =
            text(
                            "kubernetes-audience",
                            TEXT,
                            "any text",
                            "TEXT",
                            "Accept the service account tokens of the broker's Kubernetes cluster that have this audience.")
                    .with(CLUSTER_WIDE);

    public static final Setting<String> KUBERNETES_API =
            new Setting<>(
                    "kubernetes-api",
                    new ValueKind.Name(Pattern.compile("https://[!-~]+"), "an https URL", "URL"),
                    Optional.of("https://kubernetes.default.svc"),
                    "The API server from which the broker loads the keys for kubernetes-audience.");

    public static final Setting<String> KUBERNETES_CREDENTIALS =
            new Setting<>(
                    "kubernetes-credentials",
                    new ValueKind.Name(
                            Pattern.compile(TEXT), "the path of a directory", "DIRECTORY"),
                    Optional.of("/var/run/secrets/kubernetes.io/serviceaccount"),
                    "Directory with the files token and ca.crt, with which the broker connects to kubernetes-api.");

    public static final Setting<String> KERBEROS_KEYTAB =
            text(
                    "kerberos-keytab",
                    TEXT,
                    "the path of a keytab",
                    "FILE",
                    "The keys of kerberos-principal. Enables GSSAPI on ports with authentication. The file is reloaded when it changes.");

    public static final Setting<String> KERBEROS_PRINCIPAL =
            text(
                    "kerberos-principal",
                    "[^\\s/@]+/[^\\s/@]+@[^\\s/@]+",
                    "a principal such as kafka/log1.example.com@EXAMPLE.COM",
                    "SERVICE/HOST@REALM",
                    "This broker's Kerberos principal. Clients set SERVICE as sasl.kerberos.service.name.");

    public static final Setting<String> KERBEROS_RULES =
            new Setting<>(
                            "kerberos-rules",
                            new ValueKind.Name(
                                    Pattern.compile("[\\P{Cc}\\r\\n]+"),
                                    "rules in the syntax of Kafka's sasl.kerberos.principal.to.local.rules",
                                    "RULES"),
                            Optional.of("DEFAULT"),
                            "Rules that turn a client's Kerberos principal into a user name. DEFAULT takes the first part of a principal in the broker's realm.")
                    .with(CLUSTER_WIDE);

    public static final Setting<List<String>> LINK_TOKEN_ENDPOINTS =
            list(
                    "link-token-endpoints",
                    "(?i)https?://[!-~]+",
                    "a URL",
                    "URL",
                    "The OAuth token endpoints to which links may send their client credentials.");

    static final List<Setting<?>> ALL =
            List.of(
                    GROUPS_CLAIM,
                    GROUPS_SEPARATOR,
                    USER_PREFIX,
                    SHARED_USERS,
                    ACCEPT_ID_TOKENS,
                    OTHER_ISSUERS,
                    CLIENT_ID,
                    CLIENT_SECRET,
                    CLI_CLIENT_ID,
                    CLI_CLIENT_SECRET,
                    SCOPES,
                    PARAMETERS,
                    KUBERNETES_AUDIENCE,
                    KUBERNETES_API,
                    KUBERNETES_CREDENTIALS,
                    KERBEROS_KEYTAB,
                    KERBEROS_PRINCIPAL,
                    KERBEROS_RULES,
                    LINK_TOKEN_ENDPOINTS);

    private IdentitySettings() {}

    private static Setting<List<String>> list(
            String name, String form, String allowed, String placeholder, String meaning) {
        return new Setting<>(
                        name,
                        new ValueKind.Repeated<>(
                                new ValueKind.Name(Pattern.compile(form), allowed, placeholder)),
                        Optional.empty(),
                        meaning)
                .with(CLUSTER_WIDE);
    }
}
