package io.mlog.broker.net;

import io.mlog.kafka.api.KafkaConnection;
import io.mlog.model.HostPort;
import io.mlog.services.runtime.Throttle;
import io.mlog.services.security.ClientActivity;
import io.mlog.services.security.Login;
import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a Kafka connection, its client's name, and whether it is to end. Owner: its
 * event loop; any thread may end it.
 */
final class ConnectedKafkaClient implements KafkaConnection {
    private final FramedConnection connection;
    private final LongSupplier nanoTime;
    private final HostPort localAddress;
    private final HostPort remoteAddress;
    private String software = "unknown";
    private final Map<Object, Runnable> whenClosed = HashMap.newHashMap(1);
    private volatile boolean ending;
    private boolean bareTokens;
    private long firstProduceIndex = Long.MAX_VALUE;

    /** When the first of the latest requests wished to wait; null after a request that did not. */
    private @Nullable Long waitingSinceNanos;

    private boolean wishedToWait;
    private boolean postponed;

    ConnectedKafkaClient(FramedConnection connection, LongSupplier nanoTime) {
        this.connection = connection;
        this.nanoTime = nanoTime;
        Channel channel = connection.channel();
        localAddress = Addresses.of(channel.localAddress());
        remoteAddress = Addresses.of(channel.remoteAddress());
    }

    @Override
    public HostPort localAddress() {
        return localAddress;
    }

    @Override
    public String listener() {
        return connection.listener();
    }

    @Override
    public HostPort remoteAddress() {
        return remoteAddress;
    }

    @Override
    public void clientSoftware(String name, String version) {
        software = name + " " + version;
    }

    @Override
    public String clientSoftware() {
        return software;
    }

    @Override
    public Login login() {
        return connection.login();
    }

    @Override
    public ClientActivity activity() {
        return connection.activity();
    }

    @Override
    public Throttle throttle() {
        return connection.throttle();
    }

    @Override
    public long firstProduceIndex(long appliedIndex) {
        firstProduceIndex = Math.min(firstProduceIndex, appliedIndex);
        return firstProduceIndex;
    }

    @Override
    public boolean bareTokens() {
        return bareTokens;
    }

    @Override
    public void bareTokens(boolean bare) {
        bareTokens = bare;
    }

    @Override
    public void whenClosed(Object owner, Runnable action) {
        whenClosed.put(owner, action);
    }

    @Override
    public boolean postpone(long maxWaitMs) {
        long nowNanos = nanoTime.getAsLong();
        if (waitingSinceNanos == null) {
            waitingSinceNanos = nowNanos;
        }
        wishedToWait = true;
        postponed = nowNanos - waitingSinceNanos < TimeUnit.MILLISECONDS.toNanos(maxWaitMs);
        return postponed;
    }

    /** Whether the request that was just handled is postponed. Call it once after each. */
    boolean takePostponed() {
        if (!wishedToWait) {
            waitingSinceNanos = null;
            return false;
        }
        wishedToWait = false;
        return postponed;
    }

    /** The connection has closed. */
    void closed() {
        whenClosed.values().forEach(Runnable::run);
    }

    @Override
    public void endAfterReply() {
        ending = true;
    }

    /** Whether the connection is to be closed after the next answer. */
    boolean isEnding() {
        return ending;
    }
}
