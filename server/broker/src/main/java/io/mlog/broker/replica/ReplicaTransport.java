package io.mlog.broker.replica;

/** Connects followers to leaders. Any thread. */
public interface ReplicaTransport {
    /** A link to a leader, which connects when there is first a request to send. */
    ReplicaLink link(BrokerEndpoint leader);
}
