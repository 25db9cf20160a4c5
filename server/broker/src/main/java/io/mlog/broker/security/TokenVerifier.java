package io.mlog.broker.security;

import io.mlog.config.ConfigRefusedException;
import io.mlog.config.SecuritySettings;
import io.mlog.config.SettingFile;
import io.mlog.config.TokenConfig;
import io.mlog.model.FindingCause;
import io.mlog.protocol.oauth.Provider;
import io.mlog.services.cluster.FindingReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.jwt.consumer.JwtContext;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;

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

    /** Parses a token without trusting it. */
    static JwtContext parse(String token) throws Rejection {
        try {
            return new JwtConsumerBuilder()
                    .setSkipAllValidators()
                    .setDisableRequireSignature()
                    .setSkipSignatureVerification()
                    .build()
                    .process(token);
        } catch (InvalidJwtException e) {
            throw new Rejection("the token is not a signed JSON Web Token");
        }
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
    void verify(JwtContext token, String audience, String audienceSetting) throws Rejection {
        try {
            var keys =
                    new JwksVerificationKeyResolver(
                            file.map(TokenVerifier::read)
                                    .orElseGet(() -> remote.orElseThrow().keys()));
            keys.setDisambiguateWithVerifySignature(true);
            new JwtConsumerBuilder()
                    .setVerificationKeyResolver(keys)
                    .setJwsAlgorithmConstraints(
                            ConstraintType.BLOCK, "none", "HS256", "HS384", "HS512")
                    .setExpectedIssuer(issuer().orElseThrow(TokenVerifier::noKeys))
                    .setExpectedAudience(audience)
                    .setRequireExpirationTime()
                    .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
                    .build()
                    .processContext(token);
        } catch (ConfigRefusedException unreadableFile) {
            throw noKeys();
        } catch (InvalidJwtException e) {
            throw lacksKeys(e) ? noKeys() : new Rejection(why(e, audienceSetting));
        }
    }

    static Rejection noKeys() {
        return new Rejection(
                new Exchange.Undecided("the broker cannot load the keys of the token's issuer"));
    }

    private static List<JsonWebKey> read(SettingFile file) {
        try {
            return new JsonWebKeySet(file.read()).getJsonWebKeys();
        } catch (JoseException | ClassCastException e) {
            throw file.refused(
                    "is not a JSON Web Key Set: expected an object with the list \"keys\"");
        }
    }

    /** An issuer may have changed its keys since they were loaded. */
    private boolean lacksKeys(InvalidJwtException rejection) {
        boolean unverified = rejection.hasErrorCode(ErrorCodes.SIGNATURE_INVALID);
        for (Throwable cause = rejection; cause != null; cause = cause.getCause()) {
            unverified |= cause instanceof UnresolvableKeyException;
        }
        return unverified && remote.filter(keys -> !keys.areCurrent()).isPresent();
    }

    /** The library's own messages contain the token. */
    private static String why(InvalidJwtException rejection, String audienceSetting) {
        if (rejection.hasExpired()) {
            return "the token has expired";
        }
        if (rejection.hasErrorCode(ErrorCodes.ISSUER_INVALID)) {
            return TrustedIssuers.UNKNOWN_ISSUER;
        }
        if (rejection.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)) {
            return "the token's audience does not match " + audienceSetting;
        }
        if (rejection.hasErrorCode(ErrorCodes.MALFORMED_CLAIM)) {
            return "a standard claim of the token, such as sub or exp, has the wrong type";
        }
        if (rejection.hasErrorCode(ErrorCodes.AUDIENCE_MISSING)) {
            return "the token lacks the claim aud: make the provider add the value of "
                    + audienceSetting;
        }
        return "the token is not signed by a key of its issuer, is not valid yet, or lacks the claim exp";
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
