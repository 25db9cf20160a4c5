package io.mlog.broker.security;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * OAUTHBEARER by RFC 7628, with a signed JSON Web Token that names the user. Has one step and no
 * state of a login, so all share it. A step may read a file.
 */
final class BearerExchange implements Exchange.OfText {
    static final String NAME = "OAUTHBEARER";

    private static final Pattern MESSAGE =
            Pattern.compile(
                    "[ny],(?:a=(?<as>[^,]*))?,\\x01(?:.*\\x01)?auth=(?i:bearer) +(?<token>[\\w.-]++)\\x01");
    private final TrustedIssuers issuers;

    BearerExchange(TrustedIssuers issuers) {
        this.issuers = issuers;
    }

    /** Checks a message, and checks it again if its token has to wait for the issuer's keys. */
    CompletableFuture<Outcome> stepWithKeys(byte[] message, Executor thread) {
        return CompletableFuture.supplyAsync(() -> step(message), thread)
                .thenCompose(outcome ->
                        outcome instanceof Undecided
                                ? issuers.keysLoaded().thenApplyAsync(_ -> step(message), thread)
                                : CompletableFuture.completedFuture(outcome));
    }

    /** The SASL message that carries a token. */
    static String messageWith(String token) {
        return "n,,\1auth=Bearer " + token + "\1\1";
    }

    @Override
    public Outcome step(String message) {
        Matcher parts = MESSAGE.matcher(message);
        if (!parts.lookingAt()) {
            return new Failed("", "malformed OAUTHBEARER message");
        }
        return issuers.verify(
                parts.group("token"),
                Optional.ofNullable(parts.group("as")).filter(as -> !as.isEmpty()));
    }
}
