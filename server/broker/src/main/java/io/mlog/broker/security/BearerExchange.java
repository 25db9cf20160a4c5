package io.mlog.broker.security;

import io.mlog.config.ConfigRefusedException;
import io.mlog.config.SecurityConfig;
import io.mlog.config.SecuritySettings;
import io.mlog.config.SettingFile;
import io.mlog.model.Principals;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * OAUTHBEARER by RFC 7628, with a signed JSON Web Token that names the user. Has one step and no
 * state of a login, so all share it. A step may read a file.
 */
final class BearerExchange implements Exchange {
    static final String NAME = "OAUTHBEARER";

    private static final Pattern MESSAGE =
            Pattern.compile(
                    "[ny],(?:a=(?<as>[^,]*))?,\\x01(?:.*\\x01)?auth=(?i:bearer) +(?<token>[\\w.-]++)\\x01");
    private static final int CLOCK_SKEW_SECONDS = 30;
    private static final Undecided NO_KEYS = new Undecided("the broker cannot load oauth-keys");

    private final Optional<IssuerKeys> issuer;
    private final String principalClaim;
    private final JwtConsumer tokens;

    BearerExchange(SecurityConfig.OAuth oauth) {
        principalClaim = oauth.principalClaim();
        issuer =
                Optional.of(oauth.keys())
                        .filter(keys -> keys.matches("(?i)https?://.*"))
                        .map(url -> new IssuerKeys(url, oauth.ca(), System::nanoTime));
        tokens =
                new JwtConsumerBuilder()
                        .setVerificationKeyResolver(
                                issuer.map(BearerExchange::keysAt)
                                        .orElseGet(() ->
                                                keysIn(
                                                        new SettingFile(
                                                                SecuritySettings.OAUTH_KEYS.name(),
                                                                Path.of(oauth.keys())))))
                        .setJwsAlgorithmConstraints(
                                ConstraintType.BLOCK, "none", "HS256", "HS384", "HS512")
                        .setExpectedIssuer(oauth.issuer())
                        .setExpectedAudience(oauth.audience())
                        .setRequireExpirationTime()
                        .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
                        .build();
    }

    private static VerificationKeyResolver keysAt(IssuerKeys issuer) {
        return (token, nesting) -> resolver(issuer.keys()).resolveKey(token, nesting);
    }

    private static VerificationKeyResolver resolver(List<JsonWebKey> keys) {
        JwksVerificationKeyResolver resolver = new JwksVerificationKeyResolver(keys);
        resolver.setDisambiguateWithVerifySignature(true);
        return resolver;
    }

    /** Runs a step, and repeats it if its token has to wait for the issuer's keys. */
    CompletableFuture<Outcome> stepWithKeys(Supplier<Outcome> step, Executor thread) {
        return CompletableFuture.supplyAsync(step, thread)
                .thenCompose(outcome ->
                        outcome instanceof Undecided && issuer.isPresent()
                                ? issuer.get().loaded().thenApplyAsync(_ -> step.get(), thread)
                                : CompletableFuture.completedFuture(outcome));
    }

    /** The SASL message that carries a token. */
    static String messageWith(String token) {
        return "n,,\1auth=Bearer " + token + "\1\1";
    }

    void close() {
        issuer.ifPresent(IssuerKeys::close);
    }

    /** Read at the start, to refuse a wrong file, and for each login. */
    private static VerificationKeyResolver keysIn(SettingFile file) {
        var _ = read(file);
        return (token, nesting) -> read(file).resolveKey(token, nesting);
    }

    private static VerificationKeyResolver read(SettingFile file) {
        try {
            return resolver(new JsonWebKeySet(file.read()).getJsonWebKeys());
        } catch (JoseException | ClassCastException e) {
            throw file.refused(
                    "is not a JSON Web Key Set: expected an object with the list \"keys\"");
        }
    }

    @Override
    public Outcome step(String message) {
        Matcher parts = MESSAGE.matcher(message);
        if (!parts.lookingAt()) {
            return new Failed("", "malformed OAUTHBEARER message");
        }
        try {
            JwtClaims claims = tokens.processToClaims(parts.group("token"));
            String user = claims.getStringClaimValue(principalClaim);
            if (user == null) {
                return new Failed("", "the token lacks the claim " + principalClaim);
            }
            String as = parts.group("as");
            if (user.isEmpty()
                    || Principals.isReserved(user)
                    || (as != null && !as.isEmpty() && !as.equals(user))) {
                return new Failed(
                        user, "the token's subject cannot authenticate as the requested user");
            }
            long leftMs =
                    claims.getExpirationTime().getValueInMillis() - System.currentTimeMillis();
            if (leftMs <= 0) {
                leftMs += TimeUnit.SECONDS.toMillis(CLOCK_SKEW_SECONDS);
            }
            return leftMs > 0
                    ? new Vouched(user, leftMs)
                    : new Failed(user, "the token has expired");
        } catch (InvalidJwtException e) {
            return lacksKeys(e) ? NO_KEYS : new Failed("", why(e));
        } catch (MalformedClaimException e) {
            return new Failed("", "the token's " + principalClaim + " or exp is malformed");
        }
    }

    /** An issuer may have changed its keys since they were loaded. */
    private boolean lacksKeys(InvalidJwtException refusal) {
        boolean unverified = refusal.hasErrorCode(ErrorCodes.SIGNATURE_INVALID);
        for (Throwable cause = refusal; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConfigRefusedException) {
                return true;
            }
            unverified |= cause instanceof UnresolvableKeyException;
        }
        return unverified && issuer.filter(keys -> !keys.areCurrent()).isPresent();
    }

    /** The library's own messages have the token in them. */
    private static String why(InvalidJwtException refusal) {
        if (refusal.hasExpired()) {
            return "the token has expired";
        }
        if (refusal.hasErrorCode(ErrorCodes.ISSUER_INVALID)) {
            return "the token's issuer does not match oauth-issuer";
        }
        if (refusal.hasErrorCode(ErrorCodes.AUDIENCE_INVALID)) {
            return "the token's audience does not match oauth-audience";
        }
        return "the token is not signed by one of oauth-keys, is not valid yet, or lacks one of iss, aud and exp";
    }
}
