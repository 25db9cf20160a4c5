package io.mlog.kafka.api;

import io.mlog.model.HostPort;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.runtime.Throttle;
import io.mlog.services.security.ClientActivity;
import io.mlog.services.security.Login;

/** The connection of a request, as far as answers depend on it. Never blocks. */
public interface KafkaConnection {
    /** The address at which the client reached this broker: the local end of the socket. */
    HostPort localAddress();

    /** The listener through which the client came; see {@link AdvertisedAddresses}. */
    String listener();

    /** The client's address. */
    HostPort remoteAddress();

    /** Sets the client's name and version from ApiVersions; both are checked, short texts. */
    void clientSoftware(String name, String version);

    /**
     * The text set by {@link #clientSoftware(String, String)}, such as {@code kcat 1.7.1}, or
     * "unknown".
     */
    String clientSoftware();

    /**
     * Sets the action to run when the connection has closed; replaces an earlier one of the same
     * owner. Called on the connection's event loop, while a request is handled.
     */
    void whenClosed(Object owner, Runnable action);

    /** Closes the connection after the next answer has been sent. Any thread. */
    void endAfterReply();

    /**
     * Leaves the present request and all later ones unread for a moment; it is then handled again.
     * Only on the connection's event loop, before the request has had any effect.
     *
     * @param maxWaitMs the limit for the requests that wish to wait one after the other, together
     * @return false if that time has passed, so that the request must be answered
     */
    boolean postpone(long maxWaitMs);

    /**
     * The metadata index at the connection's first Produce request. Only on its event loop.
     *
     * @param appliedIndex the present index, which the first call stores
     */
    default long firstProduceIndex(long appliedIndex) {
        return appliedIndex;
    }

    /** Who the client is. */
    Login login();

    /** Records what the client does. */
    default ClientActivity activity() {
        return ClientActivity.NONE;
    }

    /** Its quotas. */
    Throttle throttle();

    /**
     * Whether the tokens of its logins come without Kafka's header, as after SaslHandshake version
     * 0.
     */
    boolean bareTokens();

    /** Sets that; on the connection's event loop. */
    void bareTokens(boolean bare);

    /** Whether the next frame is such a token. */
    default boolean expectsBareToken() {
        return bareTokens() && login().isUnderWay();
    }
}
