package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.core.access.Credential;
import io.mlog.model.ScramMechanism;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** SCRAM by RFC 5802, without channel binding. Decision 38 says why it is not Kafka's class. */
final class ScramExchange implements Exchange.OfText {
    private static final Pattern FIRST =
            Pattern.compile(
                    "(?<header>[ny],(?:a=(?<as>[^,]*))?,)(?<bare>n=(?<user>[^,]{1,1024}),r=(?<nonce>[^,]{1,256})(?:,.{0,1024})?)");
    private static final Pattern LAST =
            Pattern.compile(
                    "(?<bare>c=(?<header>[^,]*),r=(?<nonce>[^,]*)(?:,.{0,1024})?),p=(?<proof>[A-Za-z0-9+/]{43}=|[A-Za-z0-9+/]{86}==)");

    private final ScramMechanism mechanism;
    private final Passwords passwords;
    private @Nullable Challenged challenged;

    private record Challenged(String user, String header, String nonce, String conversation) {}

    ScramExchange(ScramMechanism mechanism, Passwords passwords) {
        this.mechanism = mechanism;
        this.passwords = passwords;
    }

    @Override
    public Outcome step(String token) {
        return challenged == null ? challenge(token) : judge(challenged, token);
    }

    private Outcome challenge(String token) {
        Matcher parts = FIRST.matcher(token);
        if (!parts.matches()) {
            return new Failed("", "malformed first SCRAM message");
        }
        String user = parts.group("user").replace("=2C", ",").replace("=3D", "=");
        String as = parts.group("as");
        if (as != null && !as.isEmpty() && !as.equals(parts.group("user"))) {
            return new Failed(user, "the authorization id must be the same as the user name");
        }
        Credential credential = passwords.credential(user, mechanism);
        String nonce = parts.group("nonce") + ScramMechanism.randomText();
        String challenge =
                "r=" + nonce + ",s=" + base64(credential.salt()) + ",i=" + credential.iterations();
        challenged =
                new Challenged(
                        user,
                        base64(parts.group("header").getBytes(UTF_8)),
                        nonce,
                        parts.group("bare") + "," + challenge);
        return new Challenge(UTF_8.encode(challenge));
    }

    private Outcome judge(Challenged before, String token) {
        Matcher parts = LAST.matcher(token);
        // librdkafka before 2.6.1 puts its own nonce in front once more.
        if (!parts.matches()
                || !parts.group("header").equals(before.header())
                || !parts.group("nonce").endsWith(before.nonce())) {
            return new Failed(before.user(), "malformed response to the SCRAM challenge");
        }
        byte[] conversation = (before.conversation() + "," + parts.group("bare")).getBytes(UTF_8);
        // The password may have been changed since the challenge.
        Credential current = passwords.credential(before.user(), mechanism);
        return current.acceptsProof(Base64.getDecoder().decode(parts.group("proof")), conversation)
                ? new Proven(
                        before.user(),
                        "v=" + base64(mechanism.hmac(current.serverKey(), conversation)))
                : new Failed(before.user(), WRONG_PASSWORD);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
