package io.mlog.broker.security;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.ExpiredJWTException;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.SecuritySettings;
import io.mlog.config.SettingFile;
import io.mlog.config.TokenConfig;
import io.mlog.model.FindingCause;
import io.mlog.protocol.oauth.Provider;
import io.mlog.services.cluster.FindingReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks the signature, the issuer, the audience and the times of one issuer's tokens. Any thread;
 * may read a file.
 */
final class TokenVerifier implements AutoCloseable {
    static final int CLOCK_SKEW_SECONDS = 30;

    private final Supplier<Optional<String>> issuer;
    private final Optional<IssuerKeys> remote;
    private final Optional<SettingFile> file;

    /** A token is not accepted. No message contains a part of it. */
    static final class Rejection extends Exception {
        private final transient Exchange.Outcome outcome;

        Rejection(Exchange.Outcome outcome) {
            super(null, null, false, false);
            this.outcome = outcome;
        }

        Rejection(String why) {
            this(new Exchange.Failed("", why));
        }

        /** Failed or undecided. */
        Exchange.Outcome outcome() {
            return outcome;
        }
    }

    TokenVerifier(TokenConfig.Issuer issuer, Optional<SettingFile> ca) {
        this.issuer = () -> Optional.of(issuer.name());
        this.file =
                issuer.keys()
                        .filter(keys -> !keys.matches("(?i)https?://.*"))
                        .map(path ->
                                new SettingFile(SecuritySettings.OAUTH_KEYS.name(), Path.of(path)));
        file.ifPresent(TokenVerifier::read); // Rejects a wrong file at the start.
        this.remote =
                file.isPresent()
                        ? Optional.empty()
                        : Optional.of(
                                issuer.keys()
                                        .map(url -> IssuerKeys.at(url, ca, System::nanoTime))
                                        .orElseGet(() -> IssuerKeys.discovered(issuer.name(), ca)));
    }

    TokenVerifier(TokenConfig.Kubernetes kubernetes) {
        IssuerKeys keys = IssuerKeys.of(kubernetes);
        this.issuer = () -> keys.provider().map(Provider::issuer);
        this.file = Optional.empty();
        this.remote = Optional.of(keys);
    }

    /** Empty until the API server of Kubernetes has named itself. */
    Optional<String> issuer() {
        return issuer.get();
    }

    /** Empty if the keys are in a file. */
    Optional<IssuerKeys> remoteKeys() {
        return remote;
    }

    /**
     * Throws unless the token is valid.
     *
     * @param audienceSetting the name of the setting that has the audience
     */
    void verify(SignedToken token, String audience, String audienceSetting) throws Rejection {
        String expectedIssuer = issuer().orElseThrow(TokenVerifier::noKeys);
        List<JWK> keys;
        try {
            keys = file.map(TokenVerifier::read).orElseGet(() -> remote.orElseThrow().keys());
        } catch (ConfigRefusedException unreadableFile) {
            throw noKeys();
        }
        if (!token.isSignedByOneOf(keys)) {
            // An issuer may have changed its keys since they were loaded.
            throw remote.filter(loaded -> !loaded.areCurrent()).isPresent()
                    ? noKeys()
                    : new Rejection("the token is not signed by a key of its issuer");
        }
        JWTClaimsSet claims = token.standard();
        if (claims.getExpirationTime() == null) {
            throw new Rejection("the token lacks the claim exp");
        }
        var expected =
                new DefaultJWTClaimsVerifier<>(
                        audience,
                        new JWTClaimsSet.Builder().issuer(expectedIssuer).build(),
                        Set.of());
        expected.setMaxClockSkew(CLOCK_SKEW_SECONDS);
        try {
            expected.verify(claims, null);
        } catch (ExpiredJWTException e) {
            throw new Rejection("the token has expired");
        } catch (BadJWTException e) {
            throw new Rejection(
                    expectedIssuer.equals(claims.getIssuer())
                            ? why(claims.getAudience(), audience, audienceSetting)
                            : TrustedIssuers.UNKNOWN_ISSUER);
        }
    }

    static Rejection noKeys() {
        return new Rejection(
                new Exchange.Undecided("the broker cannot load the keys of the token's issuer"));
    }

    private static List<JWK> read(SettingFile file) {
        try {
            return IssuerKeys.parse(file.read());
        } catch (IOException e) {
            throw file.refused(
                    "is not a JSON Web Key Set: expected an object with the list \"keys\", of at most %d keys"
                            .formatted(IssuerKeys.MAX_KEYS));
        }
    }

    /** The library's own messages do not name the setting. */
    private static String why(List<String> audiences, String expected, String setting) {
        if (audiences.isEmpty()) {
            return "the token lacks the claim aud: make the provider add the value of " + setting;
        }
        return audiences.contains(expected)
                ? "the token is not valid yet"
                : "the token's audience does not match " + setting;
    }

    /** Reports keys that cannot be loaded. */
    void report(FindingReport report) {
        remote.ifPresent(keys -> keys.report(report));
        try {
            file.ifPresent(TokenVerifier::read);
        } catch (ConfigRefusedException e) {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.PROVIDER_UNREACHABLE,
                    e.getMessage()
                            + ". No token of oauth-issuer is accepted until you correct the file.");
        }
    }

    @Override
    public void close() {
        remote.ifPresent(IssuerKeys::close);
    }
}
