package io.mlog.groups.embed;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Converts our refusals to Kafka's exceptions, which decide the error that a client gets. */
public final class KafkaErrors {
    private KafkaErrors() {}

    /**
     * On a storage error the coordinator makes its clients look for another broker; when too few
     * replicas are in sync it makes them wait and retry. A full disk and a broker that stops are
     * treated like the second case.
     */
    public static ApiException of(MlogException refusal) {
        Errors error =
                refusal.code() == ErrorCode.DISK_FULL || refusal.code() == ErrorCode.NOT_READY
                        ? Errors.NOT_ENOUGH_REPLICAS
                        : Errors.forCode(refusal.code().kafkaCode());
        return error.exception(refusal.reason());
    }

    public static ApiException notLeader(String message) {
        return Errors.NOT_LEADER_OR_FOLLOWER.exception(message);
    }
}
