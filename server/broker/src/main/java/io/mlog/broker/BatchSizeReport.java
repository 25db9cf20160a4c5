package io.mlog.broker;

import io.mlog.config.BrokerConfig;
import io.mlog.config.NetworkConfig;
import io.mlog.model.FindingCause;
import io.mlog.services.Feature;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.memory.BufferMemory;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a {@code max-message-bytes} that no request to this broker can reach. The finding is only
 * advice, because many operators set a huge value to mean no limit. Any thread.
 */
final class BatchSizeReport implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(BatchSizeReport.class);

    private final Supplier<BrokerConfig> config;
    private final BufferMemory buffers;

    BatchSizeReport(Supplier<BrokerConfig> config, BufferMemory buffers) {
        this.config = config;
        this.buffers = buffers;
    }

    @Override
    public void entered(Phase phase) {
        if (phase == Phase.SERVING) {
            sentence().ifPresent(LOG::warn);
        }
    }

    @Override
    public void report(FindingReport report) {
        sentence()
                .ifPresent(text ->
                        report.broker(
                                FindingReport.Level.ADVICE, FindingCause.BATCH_SIZE_LIMITED, text));
    }

    Optional<String> sentence() {
        BrokerConfig now = config.get();
        int frameBytes = now.network().maxFrameBytes();
        int limitBytes = Math.min(frameBytes, buffers.largestBytes());
        if (now.topics().maxMessageBytes() <= limitBytes) {
            return Optional.empty();
        }
        String remedy;
        if (limitBytes < frameBytes) {
            remedy = "Lower max-message-bytes, or " + BufferMemory.REMEDY;
        } else if (frameBytes < NetworkConfig.UNLIMITED_FRAME_BYTES) {
            remedy = "Lower max-message-bytes, or raise max-frame-bytes";
        } else {
            remedy = "mlog does not support larger batches, so lower max-message-bytes";
        }
        return Optional.of(
                "max-message-bytes is %d, but %s rejects requests above %d bytes. %s."
                        .formatted(
                                now.topics().maxMessageBytes(),
                                now.node().nodeId(),
                                limitBytes,
                                remedy));
    }
}
