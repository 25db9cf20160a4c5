package io.mlog.config;

import static io.mlog.config.SecurityConfig.refuseIf;

import io.mlog.protocol.oauth.ProviderUrls;
import io.mlog.services.text.Redaction;
import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Whose tokens a broker accepts, and how they name users. {@link IdentitySettings} has the
 * meanings.
 *
 * @param issuers that of {@code oauth-issuer} first, if it is set
 * @param groupsClaim the names on the path to the claim; empty if tokens have no groups
 * @param groupsSeparator empty if a claim that is one text is one group
 */
public record TokenConfig(
        List<Issuer> issuers,
        Optional<Kubernetes> kubernetes,
        Optional<Client> client,
        Optional<SettingFile> ca,
        String principalClaim,
        List<String> groupsClaim,
        Optional<String> groupsSeparator,
        boolean acceptsIdTokens) {
    /** The beginning of the names of Kubernetes' users and groups. */
    public static final String KUBERNETES_PREFIX = "system:";

    /**
     * An OAuth provider.
     *
     * @param keys a path or a URL; empty to discover them
     * @param groupPrefix empty only for {@code oauth-issuer}
     */
    public record Issuer(
            String name,
            Optional<String> keys,
            String audience,
            String userPrefix,
            String groupPrefix) {}

    /** The API server that signs service account tokens, and the broker's credentials for it. */
    public record Kubernetes(String api, String audience, SettingFile token, SettingFile ca) {}

    /**
     * The clients at {@code oauth-issuer}.
     *
     * @param cliSecret published to every client
     * @param scopes separated by spaces
     */
    public record Client(
            String id,
            Optional<Secret> secret,
            String cliId,
            Optional<Secret> cliSecret,
            String scopes,
            Map<String, String> parameters) {}

    /** The prefixes that belong to the issuers other than {@code oauth-issuer}. */
    public List<String> reservedPrefixes() {
        return Stream.concat(
                        issuers.stream().map(Issuer::groupPrefix),
                        kubernetes.stream().map(_ -> KUBERNETES_PREFIX))
                .filter(prefix -> !prefix.isEmpty())
                .toList();
    }

    /** Whether the tokens of any issuer can have groups. */
    public boolean hasGroups() {
        return !groupsClaim.isEmpty() || kubernetes.isPresent();
    }

    static Optional<TokenConfig> from(SettingValues values) {
        List<Issuer> issuers = issuers(values);
        Optional<Kubernetes> kubernetes =
                values.find(IdentitySettings.KUBERNETES_AUDIENCE)
                        .map(audience -> kubernetes(values, audience));
        if (issuers.isEmpty() && kubernetes.isEmpty()) {
            return Optional.empty();
        }
        TokenConfig config =
                new TokenConfig(
                        issuers,
                        kubernetes,
                        client(values),
                        SecurityConfig.file(values, SecuritySettings.OAUTH_CA),
                        values.of(SecuritySettings.OAUTH_PRINCIPAL_CLAIM),
                        values.find(IdentitySettings.GROUPS_CLAIM)
                                .map(TokenConfig::path)
                                .orElse(List.of()),
                        values.find(IdentitySettings.GROUPS_SEPARATOR)
                                .map(name -> name.equals("space") ? " " : name),
                        values.of(IdentitySettings.ACCEPT_ID_TOKENS));
        List<String> reserved = config.reservedPrefixes();
        String own = values.find(IdentitySettings.USER_PREFIX).orElse("");
        refuseIf(
                Set.copyOf(reserved).size() < reserved.size()
                        || reserved.stream().anyMatch(own::startsWith),
                "two issuers would share the names of their users: give oauth-user-prefix and each of oauth-other-issuers a name of its own, other than system");
        return Optional.of(config);
    }

    private static List<Issuer> issuers(SettingValues values) {
        Optional<String> issuer = values.find(SecuritySettings.OAUTH_ISSUER);
        Optional<String> audience = values.find(SecuritySettings.OAUTH_AUDIENCE);
        Optional<String> keys = values.find(SecuritySettings.OAUTH_KEYS);
        if (issuer.isEmpty() && audience.isEmpty() && keys.isEmpty()) {
            for (Setting<?> setting :
                    List.of(
                            IdentitySettings.GROUPS_CLAIM,
                            IdentitySettings.GROUPS_SEPARATOR,
                            IdentitySettings.PARAMETERS,
                            IdentitySettings.CLI_CLIENT_SECRET,
                            IdentitySettings.USER_PREFIX,
                            IdentitySettings.OTHER_ISSUERS,
                            IdentitySettings.CLIENT_ID)) {
                refuseIf(
                        values.find(setting).isPresent(),
                        setting.name() + " requires oauth-issuer and oauth-audience");
            }
            return List.of();
        }
        refuseIf(
                issuer.isEmpty() || audience.isEmpty(),
                "oauth-issuer and oauth-audience must be set together: otherwise tokens issued for other services would be accepted");
        refuseIf(
                !ProviderUrls.isSecure(issuer.get())
                        && (keys.isEmpty() || values.find(IdentitySettings.CLIENT_ID).isPresent()),
                "oauth-issuer must be an https URL, at which the broker discovers the provider, unless oauth-keys is set and oauth-client-id is not");
        List<Issuer> issuers = new ArrayList<>();
        issuers.add(
                new Issuer(
                        issuer.get(),
                        keys.map(text -> keys(values, text)),
                        audience.get(),
                        values.find(IdentitySettings.USER_PREFIX).orElse(""),
                        ""));
        for (String other : values.find(IdentitySettings.OTHER_ISSUERS).orElse(List.of())) {
            String[] parts = other.split("=", 2);
            refuseIf(
                    !ProviderUrls.isSecure(parts[1])
                            || issuers.stream().anyMatch(known -> known.name().equals(parts[1])),
                    "the issuer %s in oauth-other-issuers must have an https URL that no other issuer has"
                            .formatted(parts[0]));
            issuers.add(
                    new Issuer(
                            parts[1],
                            Optional.empty(),
                            audience.get(),
                            parts[0] + ":",
                            parts[0] + ":"));
        }
        return List.copyOf(issuers);
    }

    /** A file in the working directory wins, because release 0.2.0 looked only there. */
    private static String keys(SettingValues values, String keys) {
        refuseIf(
                keys.matches("(?i)http://(?!(localhost|127\\.0\\.0\\.1)(:\\d+)?/).*"),
                "oauth-keys must not be an http URL, because the keys could be replaced in transit: use https or a file");
        refuseIf(
                keys.matches("(?i)(?!https?:)\\w+://.*"),
                "oauth-keys '%s' is invalid: use an https URL or the path of a file"
                        .formatted(Redaction.ofUrl(keys)));
        return keys.contains("://") || new File(keys).exists()
                ? keys
                : values.fileOf(SecuritySettings.OAUTH_KEYS, keys).path().toString();
    }

    private static Optional<Client> client(SettingValues values) {
        Optional<String> id = values.find(IdentitySettings.CLIENT_ID);
        Optional<Secret> secret = values.find(IdentitySettings.CLIENT_SECRET);
        Optional<String> cliId = values.find(IdentitySettings.CLI_CLIENT_ID);
        refuseIf(
                id.isEmpty() && (secret.isPresent() || cliId.isPresent()),
                "oauth-client-secret and oauth-cli-client-id require oauth-client-id");
        Optional<Secret> cliSecret = values.find(IdentitySettings.CLI_CLIENT_SECRET);
        refuseIf(
                cliSecret.isPresent()
                        && (cliId.isEmpty()
                                || cliId.equals(id)
                                || cliSecret.map(Secret::text).equals(secret.map(Secret::text))),
                "the broker publishes oauth-cli-client-secret, so it must not be the console's secret: create a client for mlog login, and set oauth-cli-client-id");
        Map<String, String> parameters = parameters(values);
        refuseIf(
                id.isEmpty() && !parameters.isEmpty(), "oauth-parameters requires oauth-client-id");
        Set<String> scopes = new LinkedHashSet<>(List.of("openid", "profile"));
        values.find(IdentitySettings.SCOPES)
                .orElse(List.of())
                .forEach(words -> scopes.addAll(List.of(words.split(" +", -1))));
        return id.map(given ->
                new Client(
                        given,
                        secret,
                        cliId.orElse(given),
                        cliSecret,
                        String.join(" ", scopes),
                        parameters));
    }

    private static Map<String, String> parameters(SettingValues values) {
        Map<String, String> parameters = new HashMap<>();
        for (String given : values.find(IdentitySettings.PARAMETERS).orElse(List.of())) {
            String[] parts = given.split("=", 2);
            refuseIf(
                    parts[0].matches(
                            "client_.*|scope|redirect_uri|response_(type|mode)|state|nonce|code_challenge.*|request(_uri)?"),
                    "oauth-parameters must not set %s, which belongs to the sign-in itself: remove it"
                            .formatted(parts[0]));
            refuseIf(
                    parameters.put(parts[0], parts[1]) != null,
                    "oauth-parameters has %s twice: remove one".formatted(parts[0]));
        }
        return Map.copyOf(parameters);
    }

    private static Kubernetes kubernetes(SettingValues values, String audience) {
        String directory = values.of(IdentitySettings.KUBERNETES_CREDENTIALS);
        return new Kubernetes(
                values.of(IdentitySettings.KUBERNETES_API).replaceFirst("/+$", ""),
                audience,
                values.fileOf(IdentitySettings.KUBERNETES_CREDENTIALS, directory + "/token"),
                values.fileOf(IdentitySettings.KUBERNETES_CREDENTIALS, directory + "/ca.crt"));
    }

    /** Only a token shows whether a dot is a part of a name, so dots do not split the text here. */
    private static List<String> path(String claim) {
        refuseIf(
                claim.startsWith("$"),
                "oauth-groups-claim does not take JSONPath: write a path such as realm_access.roles");
        return claim.startsWith("/")
                ? Stream.of(claim.substring(1).split("/", -1))
                        .map(name -> name.replace("~1", "/").replace("~0", "~"))
                        .toList()
                : List.of(claim);
    }
}
