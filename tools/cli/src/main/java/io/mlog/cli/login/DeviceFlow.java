package io.mlog.cli.login;

import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import io.mlog.protocol.DescribeSignIn;
import io.mlog.protocol.oauth.OAuthClient;
import io.mlog.protocol.oauth.Provider;
import io.mlog.protocol.oauth.ProviderHttp;
import io.mlog.protocol.oauth.Tokens;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import net.minidev.json.JSONObject;

/**
 * Gets tokens with the device authorization grant (RFC 8628), for which the user confirms a code in
 * any browser. Blocks.
 */
record DeviceFlow(
        ProviderHttp http, Provider provider, DescribeSignIn.Response signIn, Pause pause) {
    private static final long SLOW_DOWN_SECONDS = 5;
    private static final long MAX_SECONDS = 1800;

    /** Waits between two requests. */
    interface Pause {
        void seconds(long seconds) throws InterruptedException;
    }

    /** {@code instruction} receives the sentence that explains the next step to the user. */
    Tokens run(Consumer<String> instruction) throws IOException, InterruptedException {
        CodeVerifier verifier = new CodeVerifier();
        DeviceAuthorizationSuccessResponse started = start(verifier);
        instruction.accept(
                "Open %s and confirm the code %s."
                        .formatted(
                                Objects.requireNonNullElse(
                                        started.getVerificationURIComplete(),
                                        started.getVerificationURI()),
                                started.getUserCode()));
        OAuthClient client =
                new OAuthClient(http, provider, signIn.clientId(), signIn.clientSecret(), false);
        String last = "";
        long interval = Math.clamp(started.getInterval(), 1, MAX_SECONDS);
        long lifetime = Math.min(started.getLifetime(), MAX_SECONDS);
        for (long waited = interval; waited <= lifetime; waited += interval) {
            pause.seconds(interval);
            try {
                return client.request(
                        new DeviceCodeGrant(started.getDeviceCode()),
                        Map.of("code_verifier", verifier.getValue()));
            } catch (IOException e) {
                String error =
                        e instanceof ProviderHttp.Rejected rejection
                                        && rejection.status() < 500
                                        && rejection.status() != 429
                                ? rejection.error()
                                : "slow_down";
                if (!error.matches("authorization_pending|slow_down")) {
                    throw e;
                }
                interval += error.equals("slow_down") ? SLOW_DOWN_SECONDS : 0;
                last = error.equals("slow_down") ? " (" + e.getMessage() + ")" : "";
            }
        }
        throw new IOException("the code has expired without a confirmation" + last);
    }

    private DeviceAuthorizationSuccessResponse start(CodeVerifier verifier) throws IOException {
        var request =
                new DeviceAuthorizationRequest.Builder(new ClientID(signIn.clientId()))
                        .endpointURI(provider.endpoint(Provider.DEVICE))
                        .scope(Scope.parse(signIn.scopes()));
        signIn.parameters().forEach(request::customParameter);
        // Keycloak requires PKCE here if the client enforces it.
        request.customParameter("code_challenge_method", "S256")
                .customParameter(
                        "code_challenge",
                        CodeChallenge.compute(CodeChallengeMethod.S256, verifier).getValue());
        try {
            JSONObject response = http.post(request.build());
            // Google has its own name for this field.
            response.putIfAbsent("verification_uri", response.get("verification_url"));
            return DeviceAuthorizationSuccessResponse.parse(response);
        } catch (ProviderHttp.Rejected e) {
            throw new IOException(
                    "%s: the client %s must be public and allow the device flow, and the broker's setting oauth-cli-client-id can name another"
                            .formatted(e.getMessage(), signIn.clientId()),
                    e);
        } catch (ParseException | IllegalArgumentException e) {
            throw ProviderHttp.invalid("the response of the device endpoint", e);
        }
    }
}
