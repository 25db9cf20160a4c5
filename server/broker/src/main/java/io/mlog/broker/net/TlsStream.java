package io.mlog.broker.net;

import io.mlog.broker.net.tls.Certificates;
import io.mlog.broker.net.tls.ClientCertificateTrust;
import io.mlog.config.SecurityConfig.Demand;
import io.mlog.model.Principals;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLException;

/**
 * Stands between a connection's TLS and its protocol. Records cannot go by sendfile here: they are
 * read in pieces, the next when the socket has taken the last, and later replies wait behind them.
 * What waits counts against the connection's limit. Owner: the connection's event loop.
 */
final class TlsStream extends ChannelDuplexHandler {
    /** The name of the handler that encrypts. */
    static final String ENGINE = "tls";

    private static final long HANDSHAKE_MS = 10_000;

    private final Connection connection;
    private final PendingWriteQueue waiting;

    /** Whether a piece is on its way, or the queue is being worked on further up the stack. */
    private boolean sending;

    private TlsStream(Connection connection) {
        this.connection = connection;
        this.waiting = new PendingWriteQueue(connection.channel());
    }

    /** Adds TLS at the end of the connection's pipeline. */
    static void install(Connection connection, Certificates certificates) {
        Channel channel = connection.channel();
        SslHandler engine = certificates.server().newHandler(channel.alloc());
        if (connection.rules().clientCertificates() == Demand.OFF) {
            engine.engine().setWantClientAuth(false);
        }
        engine.setHandshakeTimeoutMillis(HANDSHAKE_MS);
        channel.pipeline().addLast(ENGINE, engine).addLast(new TlsStream(connection));
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (waiting.isEmpty() && !(message instanceof RecordsStream)) {
            ctx.write(message, promise);
        } else {
            waiting.add(message, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (!sending) {
            sending = true;
            send(ctx);
        }
    }

    private void send(ChannelHandlerContext ctx) {
        while (!waiting.isEmpty() && ctx.channel().isActive()) {
            if (waiting.current() instanceof RecordsStream records) {
                ChannelFuture sent = sendPiece(ctx, records);
                if (!sent.isSuccess()) {
                    sent.addListener(_ -> goOn(ctx, sent));
                    return;
                }
            } else {
                Object message = ReferenceCountUtil.retain(waiting.current());
                ctx.write(message, waiting.remove());
            }
        }
        sending = false;
        ctx.flush();
    }

    private ChannelFuture sendPiece(ChannelHandlerContext ctx, RecordsStream records) {
        try {
            ByteBuf piece = records.nextPiece(ctx.alloc());
            if (records.transferred() == records.count()) {
                waiting.remove().trySuccess();
            }
            return ctx.writeAndFlush(piece);
        } catch (IOException e) {
            connection.fail("records for a fetch cannot be read", e);
            return ctx.newFailedFuture(e);
        }
    }

    private void goOn(ChannelHandlerContext ctx, ChannelFuture sent) {
        if (sent.isSuccess()) {
            ctx.executor().execute(() -> send(ctx));
        } else {
            ctx.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent done
                && done.cause() instanceof SSLException failure) {
            String why = reason(failure);
            connection.report(CloseReason.TLS_FAILED, "TLS handshake failed: " + why);
            connection
                    .context()
                    .security()
                    .audit()
                    .refused(
                            Principals.ANONYMOUS,
                            connection.peer().getHostAddress(),
                            "TLS handshake",
                            why);
        }
        ctx.fireUserEventTriggered(event);
    }

    private static String reason(SSLException failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.matches(
                "(?s).*(PEER_DID_NOT_RETURN_A_CERTIFICATE|Empty client certificate).*")) {
            return "the client presented no certificate, but tls-client-certificates=required; a Java client also presents none if its chain does not lead to a CA in tls-ca";
        }
        return ClientCertificateTrust.reasonIn(failure)
                .orElseGet(() -> message.replaceFirst("(?s)(record): \\p{XDigit}+.*", "$1"));
    }

    /** Bytes that cannot be decrypted are the peer's fault. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException) {
            ctx.close();
        } else {
            connection.failed(cause);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        waiting.removeAndFailAll(new ClosedChannelException());
    }
}
