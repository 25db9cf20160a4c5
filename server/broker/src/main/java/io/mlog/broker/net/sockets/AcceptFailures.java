package io.mlog.broker.net.sockets;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why connections cannot be accepted, at most every {@value #SILENCE_SECONDS} s. It is the
 * last handler of the listening socket: the one before it makes Netty pause for a second. Clients
 * see only that nobody answers. Owned by the socket's event loop.
 */
public final class AcceptFailures extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptFailures.class);
    private static final long SILENCE_SECONDS = 60;

    private final LongSupplier clock;
    private long toldNanos;
    private boolean told;

    public AcceptFailures(LongSupplier clock) {
        this.clock = clock;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        long now = clock.getAsLong();
        if (!told || now - toldNanos > TimeUnit.SECONDS.toNanos(SILENCE_SECONDS)) {
            told = true;
            toldNanos = now;
            LOG.error(
                    "cannot accept new connections: {}",
                    FileDescriptors.want(failure).orElseGet(failure::toString));
        }
    }
}
