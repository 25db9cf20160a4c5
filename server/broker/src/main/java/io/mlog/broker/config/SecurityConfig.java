package io.mlog.broker.config;

import io.mlog.model.Principals;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a broker tells who its clients are and what they may do; {@link SecuritySettings} has the
 * meanings.
 *
 * @param tls empty without a certificate
 * @param superUsers principals, that of the first user among them
 */
public record SecurityConfig(
        Optional<TlsConfig> tls,
        Demand login,
        long loginLifetimeMs,
        boolean plainWithoutTls,
        Optional<FirstUser> firstUser,
        Optional<OAuth> oauth,
        Acls acls,
        Set<String> superUsers,
        Optional<Secret> metricsToken,
        List<String> httpHosts,
        boolean insecure) {
    /** How much of something is asked of clients. */
    public enum Demand {
        OFF,
        OPTIONAL,
        REQUIRED
    }

    /** Whether clients must use TLS. */
    public enum Tls {
        OPTIONAL,
        REQUIRED
    }

    /** Whether ACLs are looked at. */
    public enum Acls {
        OFF,
        TRIAL,
        ON
    }

    /** The files of TLS, and what is asked of clients. */
    public record TlsConfig(
            SettingFile certificate,
            SettingFile key,
            Optional<SettingFile> ca,
            boolean required,
            Demand clientCertificates) {}

    /** The user that a cluster without users gets. */
    public record FirstUser(String name, SettingFile password) {}

    /** Whose tokens are taken; {@code keys} is a path or a URL. */
    public record OAuth(String keys, String issuer, String audience) {}

    /** Whether plain connections are refused. */
    public boolean requiresTls() {
        return tls.filter(TlsConfig::required).isPresent();
    }

    /** Whether there is neither TLS nor a login: all clients are the same. */
    public boolean isOff() {
        return tls.isEmpty() && login == Demand.OFF;
    }

    static SecurityConfig from(SettingValues values) {
        Demand login = values.of(SecuritySettings.LOGIN);
        Acls acls = values.of(SecuritySettings.ACLS);
        Optional<FirstUser> first =
                values.find(SecuritySettings.BOOTSTRAP_USER).map(text -> firstUser(values, text));
        Set<String> superUsers =
                Stream.concat(
                                first.stream().map(user -> Principals.ofUser(user.name())),
                                values.find(SecuritySettings.SUPER_USERS).stream()
                                        .flatMap(all -> Stream.of(all.split(";")))
                                        .map(String::strip))
                        .collect(Collectors.toUnmodifiableSet());
        Optional<OAuth> oauth = oauth(values);
        refuseIf(
                login != Demand.OFF && values.find(Settings.CLUSTER_KEY).isEmpty(),
                "login requires cluster-key, which brokers use to authenticate to each other: generate one with 'mlog security init' or 'openssl rand -base64 32'");
        refuseIf(
                login == Demand.OFF && (acls != Acls.OFF || first.isPresent() || oauth.isPresent()),
                "acls, bootstrap-user and oauth-keys have no effect while login is off: set login to required or optional");
        refuseIf(
                acls == Acls.ON && superUsers.isEmpty(),
                "with acls=on, no user would be allowed to add an ACL: set bootstrap-user or super-users");
        return new SecurityConfig(
                tls(values),
                login,
                values.of(SecuritySettings.LOGIN_LIFETIME_MS),
                values.of(SecuritySettings.PLAIN_WITHOUT_TLS),
                first,
                oauth,
                acls,
                superUsers,
                values.find(SecuritySettings.METRICS_TOKEN),
                values.find(SecuritySettings.HTTP_HOSTS).orElse(List.of()),
                values.of(SecuritySettings.INSECURE));
    }

    private static Optional<TlsConfig> tls(SettingValues values) {
        Optional<SettingFile> certificate = file(values, SecuritySettings.TLS_CERTIFICATE);
        Optional<SettingFile> key = file(values, SecuritySettings.TLS_KEY);
        Optional<SettingFile> ca = file(values, SecuritySettings.TLS_CA);
        boolean required = values.of(SecuritySettings.TLS) == Tls.REQUIRED;
        Demand clients = values.of(SecuritySettings.TLS_CLIENT_CERTIFICATES);
        refuseIf(
                clients == Demand.REQUIRED && ca.isEmpty(),
                "tls-client-certificates=required needs tls-ca, the CA that signs the client certificates");
        if (certificate.isPresent() && key.isPresent()) {
            return Optional.of(
                    new TlsConfig(
                            certificate.get(),
                            key.get(),
                            ca,
                            required,
                            ca.isPresent() ? clients : Demand.OFF));
        }
        refuseIf(
                certificate.isPresent()
                        || key.isPresent()
                        || ca.isPresent()
                        || (required
                                && values.sourceOf(SecuritySettings.TLS)
                                        != SettingValues.Source.DEFAULT),
                "TLS needs both tls-certificate and tls-key: generate them with 'mlog security init'");
        return Optional.empty();
    }

    private static Optional<SettingFile> file(SettingValues values, Setting<String> setting) {
        Optional<String> path = values.find(setting);
        refuseIf(
                path.filter(text -> text.contains("-----BEGIN")).isPresent(),
                setting.name() + " must be the path of a PEM file, not its contents");
        return path.map(text -> values.fileOf(setting, text));
    }

    private static FirstUser firstUser(SettingValues values, String text) {
        int colon = text.indexOf(':');
        refuseIf(
                Principals.isReserved(text.substring(0, colon)),
                "bootstrap-user has a name that is reserved: choose another, such as admin");
        return new FirstUser(
                text.substring(0, colon),
                values.fileOf(SecuritySettings.BOOTSTRAP_USER, text.substring(colon + 1)));
    }

    private static Optional<OAuth> oauth(SettingValues values) {
        List<String> given =
                Stream.of(
                                SecuritySettings.OAUTH_KEYS,
                                SecuritySettings.OAUTH_ISSUER,
                                SecuritySettings.OAUTH_AUDIENCE)
                        .flatMap(setting -> values.find(setting).stream())
                        .toList();
        if (given.isEmpty()) {
            return Optional.empty();
        }
        refuseIf(
                given.size() < 3,
                "oauth-keys, oauth-issuer and oauth-audience must be set together: otherwise tokens issued for other services would be accepted");
        refuseIf(
                given.get(0).matches("(?i)http://(?!(localhost|127\\.0\\.0\\.1)(:\\d+)?/).*"),
                "oauth-keys must not be an http URL, because the keys could be replaced in transit: use https or a file");
        return Optional.of(new OAuth(given.get(0), given.get(1), given.get(2)));
    }

    private static void refuseIf(boolean wrong, String why) {
        if (wrong) {
            throw new ConfigRefusedException(why);
        }
    }
}
