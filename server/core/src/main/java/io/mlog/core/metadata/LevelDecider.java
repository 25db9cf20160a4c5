package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand.RaiseLevel;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ImageReplay;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MetadataRecord.LevelRaised;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Decides when a running cluster goes over to newer deciding code. */
final class LevelDecider {
    private LevelDecider() {}

    static Decision raise(MetadataImage image, RaiseLevel command) {
        if (image.clusterId().isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the metadata version cannot be raised to %d: the cluster has not been bootstrapped"
                            .formatted(command.level()));
        }
        if (command.level() <= image.level()) {
            return Decision.accept(List.of());
        }
        image.brokers().values().stream()
                .filter(broker -> blocks(broker, image, command))
                .min(Comparator.comparingInt(BrokerImage::id))
                .ifPresent(older -> {
                    throw new MlogException(
                            ErrorCode.UNSUPPORTED_VERSION,
                            command.withoutOffline()
                                    ? "broker %d (%s) runs %s, and is not fenced yet: stop that broker"
                                            .formatted(older.id(), older.nodeId(), older.version())
                                    : "broker %d (%s) runs %s, which does not support metadata version %d: upgrade or decommission that broker"
                                            .formatted(
                                                    older.id(),
                                                    older.nodeId(),
                                                    older.version(),
                                                    command.level()));
                });
        List<MetadataRecord> records = new ArrayList<>(List.of(new LevelRaised(command.level())));
        records.addAll(BacklogDecider.raise(image, command.level()));
        records.addAll(DefaultsDecider.raise(image, command.level()));
        records.addAll(KeyRules.raise(image, command.level()));
        records.addAll(BackupDecider.raise(ImageReplay.replay(image, records)));
        return Decision.accept(records);
    }

    private static boolean blocks(BrokerImage broker, MetadataImage image, RaiseLevel command) {
        int known = MetadataLevel.knownTo(broker.version());
        if (command.withoutOffline()) {
            return known <= MetadataLevel.OLDEST && !broker.fenced();
        }
        boolean leftBehind = known < MetadataLevel.OLDEST && image.level() >= MetadataLevel.OLDEST;
        return known < command.level() && !leftBehind;
    }

    /** Refuses a command that brokers of an earlier level would not understand. */
    static void require(MetadataImage image, int level) {
        if (image.level() < level) {
            throw new MlogException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "this operation needs metadata version %d, but the cluster is at metadata version %d: upgrade every broker"
                            .formatted(level, image.level()));
        }
    }
}
