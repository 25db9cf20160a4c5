package io.mlog.kafka;

import io.mlog.fixtures.FakeSecurity;
import io.mlog.kafka.api.KafkaConnection;
import io.mlog.model.HostPort;
import io.mlog.services.cluster.AdvertisedAddresses;
import io.mlog.services.runtime.Throttle;
import io.mlog.services.security.Login;
import java.util.HashMap;
import java.util.Map;

/** A connection that remembers what the client called itself, and whether it is to end. */
final class FakeConnection implements KafkaConnection {
    final FakeSecurity security = new FakeSecurity();
    Throttle throttle = security;
    private String software = "unknown";
    boolean ending;
    boolean mayPostpone = true;
    private final Map<Object, Runnable> closeActions = new HashMap<>();
    final Runnable whenClosed = () -> closeActions.values().forEach(Runnable::run);

    @Override
    public HostPort localAddress() {
        return new HostPort("10.1.2.3", 9094);
    }

    @Override
    public String listener() {
        return AdvertisedAddresses.CLIENT_PORT;
    }

    @Override
    public HostPort remoteAddress() {
        return new HostPort("10.9.9.9", 50000);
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
    public void whenClosed(Object owner, Runnable action) {
        closeActions.put(owner, action);
    }

    @Override
    public void endAfterReply() {
        ending = true;
    }

    @Override
    public boolean postpone(long maxWaitMs) {
        return mayPostpone;
    }

    @Override
    public Login login() {
        return security;
    }

    @Override
    public Throttle throttle() {
        return throttle;
    }

    @Override
    public boolean bareTokens() {
        return false;
    }

    @Override
    public void bareTokens(boolean bare) {}
}
