package io.mlog.cli.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.MultivaluedMapUtils;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mlog.protocol.DescribeSignIn;
import io.mlog.protocol.oauth.OAuthClient;
import io.mlog.protocol.oauth.Provider;
import io.mlog.protocol.oauth.ProviderHttp;
import io.mlog.protocol.oauth.Tokens;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Gets tokens with the authorization code flow, for which a browser on this machine returns to a
 * loopback port (RFC 8252). It serves providers without the device flow, such as Cognito. Blocks.
 */
record BrowserFlow(ProviderHttp http, Provider provider, DescribeSignIn.Response signIn, int port) {
    private static final String PATH = "/callback";
    private static final long WAIT_MINUTES = 10;

    /** {@code instruction} receives the sentence that explains the next step to the user. */
    Tokens run(Consumer<String> instruction) throws IOException, InterruptedException {
        OAuthClient client =
                new OAuthClient(http, provider, signIn.clientId(), signIn.clientSecret(), false);
        String state = new State().getValue();
        BlockingQueue<Map<String, String>> responses = new ArrayBlockingQueue<>(1);
        HttpServer server = listen();
        try {
            server.createContext(PATH, exchange -> receive(exchange, state, responses));
            server.start();
            var attempt =
                    new OAuthClient.Attempt(
                            "http://localhost:" + server.getAddress().getPort() + PATH,
                            state,
                            new Nonce().getValue(),
                            new CodeVerifier().getValue());
            instruction.accept(
                    "Open %s in a browser on this machine."
                            .formatted(
                                    client.authorizationUrl(
                                            attempt, signIn.scopes(), signIn.parameters())));
            Map<String, String> response = responses.poll(WAIT_MINUTES, TimeUnit.MINUTES);
            if (response == null) {
                throw new IOException(
                        "no browser has returned within %d minutes: the client %s must have the redirect URI %s"
                                .formatted(WAIT_MINUTES, signIn.clientId(), attempt.redirectUri()));
            }
            return client.exchange(attempt, codeIn(response));
        } finally {
            server.stop(0);
        }
    }

    private HttpServer listen() throws IOException {
        try {
            return HttpServer.create(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        } catch (BindException e) {
            throw new IOException(
                    "cannot listen on port %d (%s): free the port, or choose another with --callback-port"
                            .formatted(port, e.getMessage()),
                    e);
        }
    }

    /**
     * Every local program and web page can send a request, so only the right state ends the wait.
     */
    private static void receive(
            HttpExchange exchange, String state, BlockingQueue<Map<String, String>> responses)
            throws IOException {
        Map<String, String> query =
                MultivaluedMapUtils.toSingleValuedMap(
                        URLUtils.parseParameters(exchange.getRequestURI().getRawQuery()));
        boolean expected = state.equals(query.get("state"));
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain");
            exchange.sendResponseHeaders(expected ? 200 : 400, 0);
            exchange.getResponseBody()
                    .write(
                            (expected
                                            ? "Close this page, and return to mlog login.\n"
                                            : "This page belongs to another login.\n")
                                    .getBytes(UTF_8));
        }
        if (expected) {
            var _ = responses.offer(query);
        }
    }

    private String codeIn(Map<String, String> response) throws IOException {
        if (!response.getOrDefault("iss", provider.issuer()).equals(provider.issuer())) {
            throw new IOException("the response is from another issuer");
        }
        String code = response.getOrDefault("code", "");
        if (code.isBlank()) {
            throw new IOException(
                    "the provider reports '%s'"
                            .formatted(
                                    ProviderHttp.shown(
                                            response.getOrDefault(
                                                    "error_description",
                                                    response.getOrDefault("error", "no code")))));
        }
        return code;
    }
}
