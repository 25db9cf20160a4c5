package io.mlog.console;

import io.mlog.client.ChangePreview;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.AlterTopic;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.PreviewChanges;
import io.mlog.services.text.Unit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The brokers' preview of what the change in a dialog would delete. */
final class Previews {
    private enum Change {
        DELETION,
        RECORDS,
        PARTITIONS,
        CONFIG,
        SETTING
    }

    private Previews() {}

    /** {@code unknown} is true if the change may be destructive although there are no lines. */
    record Preview(List<String> lines, boolean unknown) {}

    static Preview of(Visit visit, Query query) {
        try {
            ChangePreview preview = visit.admin().previewChanges(request(query));
            List<String> lines = preview.lines();
            return new Preview(
                    lines, lines.isEmpty() && (!preview.isAvailable() || preview.isRestricted()));
        } catch (MlogException rejected) {
            if (rejected.code() != ErrorCode.POLICY_VIOLATION) {
                throw rejected;
            }
            return new Preview(List.of(rejected.reason()), false);
        }
    }

    private static PreviewChanges.Request request(Query query) {
        return switch (query.choice("change", Change.values())) {
            case DELETION -> PreviewChanges.Request.ofDeletion(query.text("topic"), false);
            case RECORDS ->
                    PreviewChanges.Request.ofRecords(
                            List.of(
                                    new PartitionOffset(
                                            query.text("topic"),
                                            query.partition().partition(),
                                            query.number("offset"))));
            case PARTITIONS -> alteration(query, Map.of());
            case CONFIG -> alteration(query, value(query));
            case SETTING -> PreviewChanges.Request.ofSettings(query.optional("node"), value(query));
        };
    }

    private static PreviewChanges.Request alteration(
            Query query, Map<String, Optional<String>> configs) {
        return PreviewChanges.Request.of(
                new AlterTopic.Request(
                        query.text("topic"), query.optionalInt("partitions"), configs));
    }

    /** The body is the value, which may be a secret. An empty one stands for the default. */
    private static Map<String, Optional<String>> value(Query query) {
        String name = query.text("name");
        String value = Unit.plain(name, query.request().text().strip());
        return Map.of(name, value.isEmpty() ? Optional.empty() : Optional.of(value));
    }
}
