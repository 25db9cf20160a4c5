package io.mlog.broker.security;

import io.mlog.broker.config.ConfigRefusedException;
import io.mlog.broker.config.SecurityConfig;
import io.mlog.broker.config.SecuritySettings;
import io.mlog.broker.config.SettingFile;
import io.mlog.model.Principals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jose4j.http.Get;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jwk.HttpsJwks;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.consumer.ErrorCodes;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.keys.resolvers.HttpsJwksVerificationKeyResolver;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;

/**
 * OAUTHBEARER by RFC 7628, with a signed JSON Web Token whose subject is the user. Has one step and
 * no state of a login, so all share it. A step may block while it gets the issuer's keys.
 */
final class BearerExchange implements Exchange {
    static final String NAME = "OAUTHBEARER";

    private static final Pattern MESSAGE =
            Pattern.compile(
                    "[ny],(?:a=(?<as>[^,]*))?,\\x01(?:.*\\x01)?auth=(?i:bearer) +(?<token>[\\w.-]++)\\x01");
    private static final int CLOCK_SKEW_SECONDS = 30;
    private static final int FETCH_MS = 3000;

    /** Tokens with unknown keys make the broker ask the issuer no more often. */
    private static final long ASK_AGAIN_MS = 10_000;

    private final JwtConsumer tokens;

    BearerExchange(SecurityConfig.OAuth oauth) {
        tokens =
                new JwtConsumerBuilder()
                        .setVerificationKeyResolver(
                                oauth.keys().matches("(?i)https?://.*")
                                        ? keysAt(oauth.keys())
                                        : keysIn(
                                                new SettingFile(
                                                        SecuritySettings.OAUTH_KEYS.name(),
                                                        Path.of(oauth.keys()))))
                        .setJwsAlgorithmConstraints(
                                ConstraintType.BLOCK, "none", "HS256", "HS384", "HS512")
                        .setExpectedIssuer(oauth.issuer())
                        .setExpectedAudience(oauth.audience())
                        .setRequireSubject()
                        .setRequireExpirationTime()
                        .setAllowedClockSkewInSeconds(CLOCK_SKEW_SECONDS)
                        .build();
    }

    private static VerificationKeyResolver keysAt(String url) {
        Get get = new Get();
        get.setConnectTimeout(FETCH_MS);
        get.setReadTimeout(FETCH_MS);
        get.setRetries(0);
        HttpsJwks keys = new HttpsJwks(url);
        keys.setSimpleHttpGet(get);
        keys.setRefreshReprieveThreshold(ASK_AGAIN_MS);
        keys.setRetainCacheOnErrorDuration(Duration.ofMillis(ASK_AGAIN_MS).toSeconds());
        return new HttpsJwksVerificationKeyResolver(keys);
    }

    /** Read at the start, to refuse a wrong file, and for each login. */
    private static VerificationKeyResolver keysIn(SettingFile file) {
        var _ = read(file);
        return (token, nesting) -> read(file).resolveKey(token, nesting);
    }

    private static VerificationKeyResolver read(SettingFile file) {
        try {
            return new JwksVerificationKeyResolver(new JsonWebKeySet(file.read()).getJsonWebKeys());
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
            String user = claims.getSubject();
            String as = parts.group("as");
            if (user.isEmpty()
                    || Principals.isReserved(user)
                    || (as != null && !as.isEmpty() && !as.equals(user))) {
                return new Failed(
                        user, "the token's subject cannot authenticate as the requested user");
            }
            long leftMs =
                    claims.getExpirationTime().getValueInMillis() - System.currentTimeMillis();
            return leftMs > 0
                    ? new Vouched(user, leftMs)
                    : new Failed(user, "the token has expired");
        } catch (InvalidJwtException e) {
            return lacksKeys(e)
                    ? new Undecided("the broker cannot load oauth-keys")
                    : new Failed("", why(e));
        } catch (MalformedClaimException e) {
            return new Failed("", "the token's sub or exp is malformed");
        }
    }

    /** A token that cannot be parsed may also have an IOException as its cause. */
    private static boolean lacksKeys(InvalidJwtException refusal) {
        boolean resolving = false;
        for (Throwable cause = refusal; cause != null; cause = cause.getCause()) {
            resolving |= cause instanceof UnresolvableKeyException;
            if ((resolving && cause instanceof IOException)
                    || cause instanceof ConfigRefusedException) {
                return true;
            }
        }
        return false;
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
        return "the token is not signed by one of oauth-keys, is not valid yet, or lacks one of iss, aud, sub and exp";
    }
}
