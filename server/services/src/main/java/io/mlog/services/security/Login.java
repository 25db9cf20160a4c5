package io.mlog.services.security;

import io.mlog.core.access.AccessImage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Who is at the other end of one connection, and the SASL exchange that finds it out. The edge
 * calls it on the connection's event loop; it never blocks.
 */
public interface Login {
    /**
     * The broker's side of a step.
     *
     * @param token null if the mechanism has no last message of the broker
     * @param lifetimeMs once complete: time within which the client logs in again; 0 for never
     */
    record Step(@Nullable ByteBuffer token, boolean complete, long lifetimeMs) {
        /** A copy of the token. */
        public byte[] bytes() {
            if (token == null) {
                return new byte[0];
            }
            byte[] bytes = new byte[token.remaining()];
            token.duplicate().get(bytes);
            return bytes;
        }
    }

    /** As far as it is known now. Any thread. */
    Caller caller();

    /**
     * Why a request that is no part of a login is not served now, with an audit line; empty when it
     * is served. Any thread.
     */
    Optional<String> refusal(String request);

    /** The current users and ACLs. A request that may wait takes them before it is checked. */
    AccessImage access();

    /**
     * Whether a request that was allowed for this caller under these users and ACLs must be checked
     * again, because one of them has changed or the session has expired. Evaluates no ACL. Any
     * thread.
     */
    boolean needsRecheck(AccessImage checked, Caller checkedFor);

    /** The mechanisms that this connection can use. */
    List<String> mechanisms();

    /** Whether a mechanism is chosen and waits for a token. */
    boolean isUnderWay();

    /**
     * Begins a login, or the next one of the same user.
     *
     * @throws io.mlog.model.MlogException ILLEGAL_SASL_STATE when this broker has no logins or one
     *     is under way; UNSUPPORTED_SASL_MECHANISM
     */
    void begin(String mechanism);

    /**
     * Lets the login under way, if it turns out to be a broker's, end as this principal from that
     * host.
     */
    void onBehalfOf(String principal, String host);

    /**
     * Gives groups to the principal on whose behalf a broker has authenticated.
     *
     * @throws io.mlog.model.MlogException ILLEGAL_SASL_STATE on any other connection
     */
    void forwardGroups(List<String> groups);

    /**
     * Takes the client's next token. Throws or fails with {@link io.mlog.model.MlogException}
     * ILLEGAL_SASL_STATE when none is expected, or SASL_AUTHENTICATION_FAILED, or REQUEST_TIMED_OUT
     * when the token cannot be checked now; after these two the connection ends. No request is read
     * until it completes.
     */
    CompletableFuture<Step> step(byte[] token);
}
