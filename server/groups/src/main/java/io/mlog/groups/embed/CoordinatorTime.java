package io.mlog.groups.embed;

import java.time.InstantSource;
import org.apache.kafka.common.utils.Time;

/** Makes Kafka's coordinator date committed offsets by the given clock. */
public record CoordinatorTime(InstantSource clock) implements Time {
    @Override
    public long milliseconds() {
        return clock.millis();
    }

    @Override
    public long nanoseconds() {
        return Time.SYSTEM.nanoseconds();
    }

    @Override
    public void sleep(long ms) {
        Time.SYSTEM.sleep(ms);
    }
}
