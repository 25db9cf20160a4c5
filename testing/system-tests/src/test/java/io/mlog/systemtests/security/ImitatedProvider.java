package io.mlog.systemtests.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mlog.fixtures.TestIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An identity provider on loopback, with the tokens and the deviations that the documentation of a
 * real one describes. Its user {@code ann} confirms every request at once. Any thread.
 */
final class ImitatedProvider implements AutoCloseable {
    static final String CLIENT_ID = "app";
    static final String CLI_CLIENT_ID = "app-on-tv";
    static final Map<String, String> SECRETS =
            Map.of(CLIENT_ID, "the secret", CLI_CLIENT_ID, "the-public-secret");

    /** The lifetime of the token that mlog must use. The other token lasts a day. */
    private static final int SHORT_SECONDS = 6;

    private static final int DAY_SECONDS = 86_400;
    private static final RSAKey KEY = generate();
    private static final RSAKey UNPUBLISHED_KEY = generate();

    /** The providers, by the names of their rows in the manual. */
    enum Kind {
        ENTRA_ID("Entra ID", "/tenant/v2.0"),
        OKTA("Okta's org server", ""),
        COGNITO("Cognito", "/pool"),
        DEX("Dex", "/dex"),
        AUTHENTIK("Authentik", "/application/o/mlog/"),
        GOOGLE("Google", ""),
        AUTH0("Auth0", "/"),
        AUTH0_WITH_API("Auth0 with an API", "/");

        final String title;
        private final String path;

        Kind(String title, String path) {
            this.title = title;
            this.path = path;
        }
    }

    volatile List<String> groups = List.of("billing");
    volatile String name = "ann";

    private final Kind kind;
    private final HttpServer server;

    /** The first request of each sign-in, by its codes and refresh tokens. */
    private final Map<String, Map<String, String>> requests = new ConcurrentHashMap<>();

    ImitatedProvider(Kind kind) throws IOException {
        this.kind = kind;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    String issuer() {
        return url() + kind.path;
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (path.equals("/authorize")) {
                Map<String, String> query =
                        TestIssuer.fields(exchange.getRequestURI().getRawQuery());
                exchange.getResponseHeaders()
                        .set(
                                "Location",
                                "%s?code=%s&state=%s"
                                        .formatted(
                                                query.get("redirect_uri"),
                                                remember(query),
                                                query.get("state")));
                exchange.sendResponseHeaders(302, -1);
                return;
            }
            Map<String, Object> body =
                    switch (path) {
                        case "/keys" -> new JWKSet(KEY).toJSONObject();
                        case "/device" -> device(form(exchange));
                        case "/token" -> token(form(exchange));
                        default ->
                                path.equals(
                                                kind.path.replaceFirst("/$", "")
                                                        + "/.well-known/openid-configuration")
                                        ? discovery()
                                        : Map.of("error", "not_found");
                    };
            exchange.sendResponseHeaders(body.containsKey("error") ? 400 : 200, 0);
            exchange.getResponseBody().write(JSONObjectUtils.toJSONString(body).getBytes(UTF_8));
        }
    }

    /** The form, with the credentials of an Authorization header. */
    private static Map<String, String> form(HttpExchange exchange) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String basic = exchange.getRequestHeaders().getFirst("Authorization");
        if (basic != null) {
            String pair = new String(Base64.getDecoder().decode(basic.substring(6)), UTF_8);
            form += "&client_id=" + pair.replace(":", "&client_secret=");
        }
        return TestIssuer.fields(form);
    }

    private Map<String, Object> discovery() {
        Map<String, Object> document = new HashMap<>();
        document.put("issuer", issuer());
        document.put("jwks_uri", url() + "/keys");
        document.put("authorization_endpoint", url() + "/authorize");
        document.put("token_endpoint", url() + "/token");
        if (kind != Kind.COGNITO) {
            document.put("device_authorization_endpoint", url() + "/device");
        }
        return document;
    }

    private Map<String, Object> device(Map<String, String> form) {
        if (kind == Kind.GOOGLE && !CLI_CLIENT_ID.equals(form.get("client_id"))) {
            return Map.of("error", "invalid_client");
        }
        Map<String, String> request = new HashMap<>(form);
        request.put("device", "true");
        return Map.of(
                "device_code",
                remember(request),
                "user_code",
                "ABCD",
                kind == Kind.GOOGLE ? "verification_url" : "verification_uri",
                url() + "/confirm",
                "expires_in",
                900,
                "interval",
                1);
    }

    private Map<String, Object> token(Map<String, String> form) {
        boolean refresh = form.containsKey("refresh_token");
        String code =
                form.getOrDefault(
                        "code",
                        form.getOrDefault("device_code", form.getOrDefault("refresh_token", "")));
        // These two keep a refresh token, and the others replace it.
        boolean keepsRefreshToken = refresh && (kind == Kind.GOOGLE || kind == Kind.COGNITO);
        Map<String, String> request =
                keepsRefreshToken ? requests.get(code) : requests.remove(code);
        String client = form.getOrDefault("client_id", "");
        if (request == null
                || !client.equals(request.get("client_id"))
                || (!refresh
                        && !request.entrySet()
                                .containsAll(
                                        TestIssuer.challengeOf(
                                                        form.getOrDefault("code_verifier", ""))
                                                .entrySet()))) {
            return Map.of("error", "invalid_grant");
        }
        boolean needsSecret =
                kind == Kind.GOOGLE || (kind == Kind.ENTRA_ID && !request.containsKey("device"));
        if (!Objects.equals(form.get("client_secret"), needsSecret ? SECRETS.get(client) : null)) {
            return Map.of("error", "invalid_client");
        }
        Map<String, Object> response = tokens(request, refresh);
        if (!keepsRefreshToken && isOffline(request)) {
            response.put("refresh_token", remember(request));
        }
        return response;
    }

    private boolean isOffline(Map<String, String> request) {
        return switch (kind) {
            case COGNITO -> true;
            case GOOGLE ->
                    request.containsKey("device") || "offline".equals(request.get("access_type"));
            default -> hasScope(request, "offline_access");
        };
    }

    private Map<String, Object> tokens(Map<String, String> request, boolean refresh) {
        String client = request.getOrDefault("client_id", "");
        boolean forApi = kind == Kind.AUTH0_WITH_API && "mlog".equals(request.get("audience"));
        boolean shortAccess = forApi || kind == Kind.DEX || kind == Kind.AUTHENTIK;
        int accessSeconds = shortAccess ? SHORT_SECONDS : DAY_SECONDS;

        Map<String, Object> id =
                claims(forApi ? DAY_SECONDS : SHORT_SECONDS, Map.of("aud", client));
        id.putAll(profile(request));
        if (!refresh && request.containsKey("nonce")) {
            id.put("nonce", request.get("nonce"));
        }
        String access =
                switch (kind) {
                    case ENTRA_ID ->
                            sign(
                                    UNPUBLISHED_KEY,
                                    claims(
                                            accessSeconds,
                                            Map.of(
                                                    "iss", url() + "/sts/tenant/",
                                                    "aud", "00000003-0000-0000-c000-000000000000",
                                                    "scp", "openid profile")));
                    case OKTA ->
                            sign(
                                    UNPUBLISHED_KEY,
                                    claims(accessSeconds, Map.of("aud", issuer(), "cid", client)));
                    case COGNITO ->
                            sign(
                                    KEY,
                                    claims(
                                            accessSeconds,
                                            Map.of(
                                                    "client_id", client,
                                                    "token_use", "access",
                                                    "cognito:groups", groups)));
                    case DEX -> sign(KEY, with(id, Map.of("at_hash", "x")));
                    case AUTHENTIK -> sign(KEY, with(id, Map.of("azp", client, "uid", "x")));
                    case GOOGLE -> "ya29." + UUID.randomUUID();
                    case AUTH0, AUTH0_WITH_API ->
                            forApi
                                    ? sign(
                                            KEY,
                                            with(
                                                    claims(accessSeconds, profile(request)),
                                                    Map.of(
                                                            "aud",
                                                            List.of("mlog", issuer() + "userinfo"),
                                                            "azp",
                                                            client,
                                                            "scope",
                                                            "openid")))
                                    : "eyJhbGciOiJkaXIiLCJlbmMiOiJBMjU2R0NNIn0..aXY.Y2lwaGVy.dGFn";
                };
        return with(
                Map.of("token_type", "Bearer", "expires_in", accessSeconds),
                Map.of("access_token", access, "id_token", sign(KEY, id)));
    }

    /** The claims about the user that this request earns. */
    private Map<String, Object> profile(Map<String, String> request) {
        return switch (kind) {
            case ENTRA_ID -> Map.of("oid", name, "sub", "pairwise", "groups", groups);
            case OKTA, DEX -> hasScope(request, "groups") ? Map.of("groups", groups) : Map.of();
            case COGNITO -> Map.of("token_use", "id", "cognito:groups", groups);
            case AUTHENTIK -> Map.of("groups", groups);
            case GOOGLE ->
                    hasScope(request, "email")
                            ? Map.of(
                                    "sub",
                                    "1076",
                                    "email",
                                    name,
                                    "email_verified",
                                    true,
                                    "at_hash",
                                    "x")
                            : Map.of();
            case AUTH0, AUTH0_WITH_API -> Map.of("https://example.com/groups", groups);
        };
    }

    private Map<String, Object> claims(int seconds, Map<String, Object> further) {
        long now = Instant.now().getEpochSecond();
        return with(
                Map.of("iss", issuer(), "sub", name, "iat", now, "exp", now + seconds), further);
    }

    private String remember(Map<String, String> request) {
        String code = UUID.randomUUID().toString();
        requests.put(code, request);
        return code;
    }

    private static boolean hasScope(Map<String, String> request, String scope) {
        return List.of(request.getOrDefault("scope", "").split(" ", -1)).contains(scope);
    }

    private static Map<String, Object> with(Map<String, Object> first, Map<String, Object> second) {
        Map<String, Object> all = new HashMap<>(first);
        all.putAll(second);
        return all;
    }

    private static String sign(RSAKey key, Map<String, Object> claims) {
        JWSObject token =
                new JWSObject(
                        new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(),
                        new Payload(claims));
        try {
            token.sign(new RSASSASigner(key));
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
        return token.serialize();
    }

    private static RSAKey generate() {
        try {
            return new RSAKeyGenerator(2048).keyIDFromThumbprint(true).generate();
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
