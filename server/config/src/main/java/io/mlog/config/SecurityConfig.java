package io.mlog.config;

import io.mlog.model.Principals;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a broker tells who its clients are and what they may do; {@link SecuritySettings} has the
 * meanings.
 *
 * @param tls empty without a certificate
 * @param clientPort the rules of the client port, which brokers also use between each other
 * @param listeners the rules of each named listener
 * @param users those of {@code jaas-users}, with their passwords
 * @param sharedUsers the names that a token or ticket may share with a password or certificate
 * @param allowEveryoneIfNoAclFound false while ACLs are off
 * @param superUsers principals, that of the first user among them
 */
public record SecurityConfig(
        Optional<TlsConfig> tls,
        ConnectionRules clientPort,
        Map<String, ConnectionRules> listeners,
        long loginLifetimeMs,
        boolean plainWithoutTls,
        Optional<FirstUser> firstUser,
        Map<String, Secret> users,
        Optional<TokenConfig> oauth,
        Optional<Kerberos> kerberos,
        Set<String> sharedUsers,
        Acls acls,
        boolean allowEveryoneIfNoAclFound,
        Set<String> superUsers,
        Optional<Secret> metricsToken,
        List<String> httpHosts,
        List<PublicUrl> httpUrls,
        List<String> httpOrigins,
        HttpApi httpApi,
        boolean insecure) {
    /** How much of something is asked of clients. */
    public enum Demand {
        OFF,
        OPTIONAL,
        REQUIRED
    }

    /** Whether ACLs are looked at. */
    public enum Acls {
        OFF,
        TRIAL,
        ON
    }

    /** What the record routes and the schema registry allow over HTTP. */
    public enum HttpApi {
        /**
         * FULL, but anonymous callers get no more than a console that is set to READ or OFF, and
         * READ through a proxy to a broker on loopback.
         */
        AUTO,
        FULL,
        READ,
        OFF
    }

    /** The files of TLS, and what is asked of clients. */
    public record TlsConfig(
            SettingFile certificate,
            SettingFile key,
            Secret keyPassword,
            Optional<SettingFile> ca,
            Secret caPassword,
            Demand clientCertificates,
            Optional<String> principalMappingRules) {}

    /** The user that a cluster without users gets. */
    public record FirstUser(String name, SettingFile password) {}

    /** The broker's Kerberos identity, and the rules for the names of clients. */
    public record Kerberos(SettingFile keytab, String principal, String rules) {}

    /** The rules for connections through a listener; those of the client port for any other. */
    public ConnectionRules rulesOf(String listener) {
        return listeners.getOrDefault(listener, clientPort);
    }

    /** Whether there is neither TLS nor a login: all clients are the same. */
    public boolean isOff() {
        return tls.isEmpty() && clientPort.login() == Demand.OFF;
    }

    /**
     * Whether only the cluster key identifies a broker. Otherwise a client of an open listener
     * could impersonate a broker, and so bypass the authentication of another listener.
     */
    public boolean brokersNeedClusterKey() {
        return mixesWithAuthentication(clientPort, listeners);
    }

    private static boolean mixesWithAuthentication(
            ConnectionRules clientPort, Map<String, ConnectionRules> listeners) {
        return !listeners.isEmpty()
                && (clientPort.requiresAuthentication()
                        || listeners.values().stream()
                                .anyMatch(ConnectionRules::requiresAuthentication));
    }

    static SecurityConfig from(SettingValues values, List<NamedListener> named) {
        Optional<TlsConfig> tls = tls(values);
        ConnectionRules clientPort = clientPort(values, tls, named);
        Acls acls = values.of(SecuritySettings.ACLS);
        boolean allowEveryone = values.of(SecuritySettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND);
        Optional<FirstUser> first =
                values.find(SecuritySettings.BOOTSTRAP_USER).map(text -> firstUser(values, text));
        Map<String, Secret> users = users(values);
        Set<String> superUsers =
                Stream.concat(
                                first.stream().map(user -> Principals.ofUser(user.name())),
                                values.find(SecuritySettings.SUPER_USERS).stream()
                                        .flatMap(all -> Stream.of(all.split(";")))
                                        .map(String::strip)
                                        .flatMap(given ->
                                                Stream.of(given, Principals.normalized(given))))
                        .collect(Collectors.toUnmodifiableSet());
        Optional<TokenConfig> oauth = TokenConfig.from(values);
        Optional<Kerberos> kerberos = kerberos(values);
        refuseIf(
                clientPort.login() != Demand.OFF && values.find(Settings.CLUSTER_KEY).isEmpty(),
                (values.of(SecuritySettings.LOGIN) == Demand.OFF
                                ? "a listener with authentication"
                                : "login")
                        + " requires cluster-key, which brokers use to authenticate to each other: generate one with 'mlog security init' or 'openssl rand -base64 32'");
        refuseIf(
                clientPort.login() == Demand.OFF
                        && (acls != Acls.OFF
                                || first.isPresent()
                                || !users.isEmpty()
                                || oauth.isPresent()
                                || kerberos.isPresent()),
                "acls, bootstrap-user, jaas-users, oauth-issuer, kubernetes-audience and kerberos-keytab have no effect while login is off: set login to required or optional");
        refuseIf(
                acls == Acls.ON && superUsers.isEmpty() && !allowEveryone,
                "with acls=on, no user would be allowed to add an ACL: set bootstrap-user or super-users");
        return new SecurityConfig(
                tls,
                clientPort,
                listeners(named, tls, clientPort),
                values.of(SecuritySettings.LOGIN_LIFETIME_MS),
                values.of(SecuritySettings.PLAIN_WITHOUT_TLS),
                first,
                users,
                oauth,
                kerberos,
                Set.copyOf(values.find(IdentitySettings.SHARED_USERS).orElse(List.of())),
                acls,
                allowEveryone && acls != Acls.OFF,
                superUsers,
                values.find(SecuritySettings.METRICS_TOKEN),
                values.find(SecuritySettings.HTTP_HOSTS).orElse(List.of()),
                values.find(SecuritySettings.HTTP_URLS).orElse(List.of()).stream()
                        .map(PublicUrl::parse)
                        .toList(),
                values.find(SecuritySettings.HTTP_ORIGINS).orElse(List.of()).stream()
                        .map(origin -> PublicUrl.parse(origin).origin())
                        .toList(),
                values.of(SecuritySettings.HTTP_API),
                values.of(SecuritySettings.INSECURE));
    }

    /** Where brokers need the cluster key, the client port must let them authenticate. */
    private static ConnectionRules clientPort(
            SettingValues values, Optional<TlsConfig> tls, List<NamedListener> named) {
        Demand encryption = tls.isPresent() ? values.of(SecuritySettings.TLS) : Demand.OFF;
        ConnectionRules set =
                new ConnectionRules(
                        encryption,
                        encryption == Demand.OFF ? Demand.OFF : clientCertificates(tls),
                        values.of(SecuritySettings.LOGIN));
        return set.login() == Demand.OFF && mixesWithAuthentication(set, listeners(named, tls, set))
                ? new ConnectionRules(set.tls(), set.clientCertificates(), Demand.OPTIONAL)
                : set;
    }

    private static Demand clientCertificates(Optional<TlsConfig> tls) {
        return tls.map(TlsConfig::clientCertificates).orElse(Demand.OFF);
    }

    private static Map<String, ConnectionRules> listeners(
            List<NamedListener> named, Optional<TlsConfig> tls, ConnectionRules clientPort) {
        Map<String, ConnectionRules> rules = new HashMap<>();
        for (NamedListener listener : named) {
            refuseIf(
                    tls.isEmpty()
                            && listener.protocol().filter(ListenerProtocol::usesTls).isPresent(),
                    "the listener %s uses TLS, which needs tls-certificate: generate one with 'mlog security init'"
                            .formatted(listener.name()));
            rules.put(
                    listener.name(),
                    listener.protocol()
                            .map(protocol -> protocol.rules(clientCertificates(tls)))
                            .orElse(clientPort));
        }
        return Map.copyOf(rules);
    }

    private static Optional<TlsConfig> tls(SettingValues values) {
        Optional<SettingFile> certificate = file(values, SecuritySettings.TLS_CERTIFICATE);
        Optional<SettingFile> key = file(values, SecuritySettings.TLS_KEY);
        Optional<SettingFile> ca = file(values, SecuritySettings.TLS_CA);
        Demand clients = values.of(SecuritySettings.TLS_CLIENT_CERTIFICATES);
        refuseIf(
                clients == Demand.REQUIRED && ca.isEmpty(),
                "tls-client-certificates=required needs tls-ca, the CA that signs the client certificates");
        if (certificate.isPresent()) {
            Secret password = values.find(SecuritySettings.TLS_KEY_PASSWORD).orElse(new Secret(""));
            return Optional.of(
                    new TlsConfig(
                            certificate.get(),
                            key.orElse(certificate.get()),
                            password,
                            ca,
                            values.find(SecuritySettings.TLS_CA_PASSWORD).orElse(password),
                            ca.isPresent() ? clients : Demand.OFF,
                            values.find(SecuritySettings.PRINCIPAL_MAPPING_RULES)));
        }
        refuseIf(
                key.isPresent()
                        || ca.isPresent()
                        || (values.of(SecuritySettings.TLS) == Demand.REQUIRED
                                && values.sourceOf(SecuritySettings.TLS)
                                        != SettingValues.Source.DEFAULT),
                "TLS needs both tls-certificate and tls-key, unless tls-certificate contains the key: generate them with 'mlog security init'");
        return Optional.empty();
    }

    static Optional<SettingFile> file(SettingValues values, Setting<String> setting) {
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

    private static Map<String, Secret> users(SettingValues values) {
        Optional<Secret> text = values.find(SecuritySettings.JAAS_USERS);
        Map<String, Secret> users = text.map(all -> JaasOptions.users(all.text())).orElse(Map.of());
        refuseIf(
                text.isPresent() && users.isEmpty(),
                "jaas-users names no user: write user_NAME=\"PASSWORD\" for each user, without quotes around the whole value");
        users.forEach((name, password) ->
                refuseIf(
                        name.isEmpty() || Principals.isReserved(name) || password.text().isEmpty(),
                        "jaas-users cannot create the user '%s': the name is reserved, or the password is empty"
                                .formatted(name)));
        return Map.copyOf(users);
    }

    private static Optional<Kerberos> kerberos(SettingValues values) {
        Optional<String> keytab = values.find(IdentitySettings.KERBEROS_KEYTAB);
        Optional<String> principal = values.find(IdentitySettings.KERBEROS_PRINCIPAL);
        refuseIf(
                keytab.isPresent() != principal.isPresent(),
                "kerberos-keytab and kerberos-principal must be set together");
        return keytab.map(file ->
                new Kerberos(
                        values.fileOf(IdentitySettings.KERBEROS_KEYTAB, file),
                        principal.orElseThrow(),
                        values.of(IdentitySettings.KERBEROS_RULES)));
    }

    static void refuseIf(boolean wrong, String why) {
        if (wrong) {
            throw new ConfigRefusedException(why);
        }
    }
}
