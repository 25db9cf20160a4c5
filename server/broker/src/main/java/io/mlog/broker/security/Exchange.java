package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.core.access.UserGroups;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.nio.ByteBuffer;

/** The broker's side of one login by one mechanism of SASL. One step at a time. */
interface Exchange {
    /** The same for a user that does not exist. */
    String WRONG_PASSWORD = "invalid user name or password";

    /** Takes the client's next token. */
    Outcome step(byte[] token);

    /** A mechanism whose tokens are UTF-8. */
    interface OfText extends Exchange {
        Outcome step(String token);

        @Override
        default Outcome step(byte[] token) {
            return step(new String(token, UTF_8));
        }
    }

    /** Where a step leads. */
    sealed interface Outcome {}

    /** The client is to answer this. */
    record Challenge(ByteBuffer token) implements Outcome {}

    /** The client knows the user's password; {@code token} is the broker's last word. */
    record Proven(String user, String token) implements Outcome {}

    /** An issuer vouches for the user, who need not be in the metadata, for so long. */
    record Vouched(UserGroups user, long lifetimeMs) implements Outcome {}

    /** Kerberos has authenticated the user, who need not be in the metadata. */
    record Ticketed(String user) implements Outcome {}

    /** The broker cannot check the credentials now; the client is to connect again. */
    record Undecided(String why) implements Outcome {
        MlogException retriableError() {
            return new MlogException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "the credentials were not checked: " + why + "; connect again");
        }
    }

    /** The login has failed; {@code user} is empty where the token named none. */
    record Failed(String user, String why) implements Outcome {}
}
