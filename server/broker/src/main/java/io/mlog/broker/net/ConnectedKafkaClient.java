package io.mlog.broker.net;

import io.mlog.kafka.api.KafkaConnection;
import io.mlog.model.HostPort;
import io.mlog.services.Login;
import io.mlog.services.Throttle;
import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.Map;

/**
 * The addresses of a Kafka connection, its client's name, and whether it is to end. Owner: its
 * event loop; any thread may end it.
 */
final class ConnectedKafkaClient implements KafkaConnection {
    private final FramedConnection connection;
    private final HostPort localAddress;
    private final HostPort remoteAddress;
    private String software = "unknown";
    private final Map<Object, Runnable> whenClosed = HashMap.newHashMap(1);
    private volatile boolean ending;
    private boolean bareTokens;

    ConnectedKafkaClient(FramedConnection connection) {
        this.connection = connection;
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
    public Throttle throttle() {
        return connection.throttle();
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
