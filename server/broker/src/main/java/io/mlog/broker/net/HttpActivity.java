package io.mlog.broker.net;

import io.netty.util.AttributeKey;

/** What an HTTP connection is doing, for its time limits. Called on its event loop. */
public interface HttpActivity {
    /** The channel attribute under which the HTTP handlers provide it. */
    AttributeKey<HttpActivity> KEY = AttributeKey.valueOf("mlog-http-activity");

    /** Whether the client waits for the broker, so that the connection is not idle. */
    boolean isWaiting();

    /** Whether a response that the peer reads slowly holds memory that others are waiting for. */
    boolean readsTooSlowly();
}
