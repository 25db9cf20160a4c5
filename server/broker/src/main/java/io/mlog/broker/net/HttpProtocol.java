package io.mlog.broker.net;

import io.netty.channel.ChannelPipeline;

/** Answers HTTP requests. */
@FunctionalInterface
public interface HttpProtocol {
    /** Adds HTTP's handlers at the end of a connection's pipeline; on its event loop. */
    void install(ChannelPipeline pipeline);
}
