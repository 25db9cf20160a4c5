package io.mlog.kafka.admin;

import io.mlog.kafka.api.KafkaLimits;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Plural;

/** Counts the changes that one request asks for against the limit. One thread, one request. */
final class ChangeBudget {
    private final int max;
    private int taken;

    ChangeBudget(KafkaLimits limits) {
        this.max = limits.maxChangesPerRequest();
    }

    /** Takes one change; throws POLICY_VIOLATION when none is left. */
    void take() {
        if (taken == max) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "a request can change at most "
                            + Plural.of(max, "topic")
                            + "; send the rest in another request");
        }
        taken++;
    }
}
