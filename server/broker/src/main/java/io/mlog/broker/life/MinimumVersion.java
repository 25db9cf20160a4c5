package io.mlog.broker.life;

import static io.mlog.core.metadata.image.MetadataLevel.OLDEST;

import io.mlog.config.LiveConfig;
import io.mlog.config.Settings;
import io.mlog.core.membership.Member;
import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.MlogException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the metadata of an earlier release to {@link MetadataLevel#OLDEST} before the broker
 * serves, or ends the start with the step that the operator must take (decision 34). All later
 * parts of the broker assume that version. Used by the thread that starts the broker; blocks.
 */
public record MinimumVersion(LiveConfig live) {
    private static final Logger LOG = LoggerFactory.getLogger(MinimumVersion.class);
    private static final long RETRY_MS = 100;

    /**
     * Rejects metadata that {@code max-metadata-version} holds below the minimum, because the raise
     * would end the rollback that the hold protects.
     */
    public void checkHold(MetadataImage image) throws IOException {
        if (image.level() >= OLDEST || live.started().settings().of(Settings.FINISH_UPGRADE)) {
            return;
        }
        long started = live.started().settings().of(Settings.MAX_METADATA_VERSION);
        if (UpgradeHold.limit(live, image) < OLDEST || (started > 0 && started < OLDEST)) {
            throw new IOException(
                    ("max-metadata-version holds the cluster at metadata version %d, but this release needs version %d; the metadata version was not changed."
                                    + " Run 'mlog cluster finish-upgrade' while every broker runs 0.4.0, and then install this release."
                                    + " To give up the rollback now instead, stop every broker, and start each with --finish-upgrade")
                            .formatted(image.level(), OLDEST));
        }
    }

    /**
     * Rejects a running broker before 0.4.0, which would stop at the raise.
     *
     * @param image may be incomplete, or empty
     * @param running the members of gossip
     */
    public void checkPeers(MetadataImage image, List<Member> running) throws IOException {
        if (image.level() >= OLDEST) {
            return;
        }
        Optional<Member> unsupported = firstBelow(OLDEST, running);
        if (unsupported.isPresent()) {
            throw new IOException(
                    "%s runs mlog %s, but this release works only with brokers of 0.4.0 or later: upgrade every broker to 0.4.0 first, or stop every broker and then start each with this release"
                            .formatted(unsupported.get().nodeId(), unsupported.get().version()));
        }
    }

    /**
     * Both checks, for an image that has caught up. Also rejects a running broker of 0.4.0 if the
     * raise must disregard an offline broker, because 0.4.0 cannot read that command.
     */
    public void check(MetadataImage image, List<Member> running) throws IOException {
        checkHold(image);
        checkPeers(image, running);
        Optional<Member> previous = firstBelow(OLDEST + 1, running);
        Optional<BrokerImage> offline =
                outdated(image).stream()
                        .filter(broker ->
                                running.stream()
                                        .noneMatch(each -> each.nodeId().equals(broker.nodeId())))
                        .findFirst();
        if (image.level() < OLDEST && previous.isPresent() && offline.isPresent()) {
            throw new IOException(
                    "%s last ran mlog %s, and keeps the cluster at metadata version %d, but this release needs version %d: upgrade or decommission that broker while the others run 0.4.0, or stop every broker, including %s, and then start each with this release"
                            .formatted(
                                    offline.get().nodeId(),
                                    offline.get().version(),
                                    image.level(),
                                    OLDEST,
                                    previous.get().nodeId()));
        }
    }

    /**
     * Returns when the metadata has the minimum version. Call it after the registration, while the
     * controller runs: the raise waits until the controller has fenced the brokers that have
     * failed.
     *
     * @param waiting receives the reason of a delay
     */
    public void raise(MetadataLog log, Supplier<List<Member>> running, Consumer<String> waiting)
            throws IOException, InterruptedException {
        int before = log.image().level();
        String lastReason = "";
        for (MetadataImage image = log.image(); image.level() < OLDEST; image = log.image()) {
            check(image, running.get());
            var command = new MetadataCommand.RaiseLevel(OLDEST, !outdated(image).isEmpty());
            // A running broker of an earlier release could not read the command from the log.
            Optional<String> reason =
                    MetadataMachine.preview(image, command) instanceof CommandResult.Refused no
                            ? Optional.of(no.message())
                            : failureOf(log, command);
            if (reason.isPresent()) {
                if (!reason.get().equals(lastReason)) {
                    lastReason = reason.get();
                    String text = "waiting to raise the metadata version: " + lastReason;
                    LOG.info("{}", text);
                    waiting.accept(text);
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MS);
            }
        }
        if (before < OLDEST) {
            LOG.info("the metadata version was raised from {} to {}", before, OLDEST);
            Optional<MetadataCommand> hold = UpgradeHold.toStore(log.image(), live.started());
            while (hold.isPresent() && failureOf(log, hold.get()).isPresent()) {
                TimeUnit.MILLISECONDS.sleep(RETRY_MS);
            }
        }
    }

    private static Optional<String> failureOf(MetadataLog log, MetadataCommand command)
            throws InterruptedException {
        try {
            return log.submit(command).get() instanceof CommandResult.Refused no
                    ? Optional.of(no.message())
                    : Optional.empty();
        } catch (ExecutionException failure) {
            return Optional.of(String.valueOf(MlogException.causeOf(failure).getMessage()));
        }
    }

    private static List<BrokerImage> outdated(MetadataImage image) {
        return image.brokers().values().stream()
                .filter(broker -> MetadataLevel.knownTo(broker.version()) < OLDEST)
                .toList();
    }

    private static Optional<Member> firstBelow(int version, List<Member> members) {
        return members.stream()
                .filter(member -> MetadataLevel.knownTo(member.version()) < version)
                .findFirst();
    }
}
