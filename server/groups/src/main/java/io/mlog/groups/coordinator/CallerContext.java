package io.mlog.groups.coordinator;

import io.mlog.groups.embed.CallerAuthorizer;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.services.groups.GroupCaller;
import io.mlog.services.security.Caller;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The client of a request, in the form that Kafka's coordinator needs: it stores a member's client
 * id and address, and answers in the request's version.
 */
record CallerContext(GroupCaller caller, int requestType, int requestVersion)
        implements CallerAuthorizer.Context {
    private static final GroupCaller OURSELVES = new GroupCaller("mlog", "127.0.0.1");

    /** For requests whose client the coordinator does not store. */
    static CallerContext ourselves(int requestType, int requestVersion) {
        return new CallerContext(OURSELVES, requestType, requestVersion);
    }

    boolean isOurselves() {
        return caller.equals(OURSELVES);
    }

    @Override
    public String listenerName() {
        return "";
    }

    @Override
    public SecurityProtocol securityProtocol() {
        return SecurityProtocol.PLAINTEXT;
    }

    @Override
    public KafkaPrincipal principal() {
        return new KafkaPrincipal(
                KafkaPrincipal.USER_TYPE, Principals.userOf(access().principal()));
    }

    @Override
    public Caller access() {
        return caller.access();
    }

    /** Whether the client may do that to a topic; a no leaves an audit line. */
    boolean allowsOnTopic(Operation operation, String topic) {
        return access().check(operation, ResourceType.TOPIC, topic);
    }

    /** The same for a group. */
    boolean allowsOnGroup(Operation operation, String group) {
        return access().check(operation, ResourceType.GROUP, group);
    }

    /**
     * Never asks a name service: a text that is not an address becomes an address without a name
     * lookup.
     */
    @Override
    public InetAddress clientAddress() {
        try {
            return InetAddress.ofLiteral(caller.host());
        } catch (IllegalArgumentException noLiteral) {
            return named(caller.host());
        }
    }

    private static InetAddress named(String host) {
        try {
            return InetAddress.getByAddress(host, new byte[4]);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("a 4-byte address was rejected", e);
        }
    }

    @Override
    public String clientId() {
        return caller.clientId();
    }

    @Override
    public int correlationId() {
        return 0;
    }
}
