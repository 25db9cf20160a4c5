package io.mlog.console;

import io.mlog.client.ChangePreview;
import io.mlog.client.why.GroupOverview;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.ReplayGroups;
import io.mlog.protocol.AlterTopic;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.PreviewChanges;
import io.mlog.services.text.Unit;
import java.util.ArrayList;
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
        SETTING,
        GROUP
    }

    private Previews() {}

    /**
     * @param unknown whether the change may be destructive although there are no lines
     * @param identity the dialog sends this with its command, which fails if the object was
     *     replaced
     */
    record Preview(List<String> lines, boolean unknown, Optional<String> identity) {}

    static Preview of(Visit visit, Query query) {
        return switch (query.choice("change", Change.values())) {
            case DELETION ->
                    of(visit, query, PreviewChanges.Request.ofDeletion(query.text("topic"), false));
            case RECORDS -> of(visit, query, ofRecords(query));
            case PARTITIONS -> of(visit, query, alteration(query, Map.of()));
            case CONFIG -> of(visit, query, alteration(query, value(query)));
            case SETTING ->
                    of(
                            visit,
                            query,
                            PreviewChanges.Request.ofSettings(
                                    query.optional("node"), value(query)));
            case GROUP -> ofGroup(visit, query.text("group"));
        };
    }

    /** A group with members keeps committing, and the brokers reject its deletion anyway. */
    private static Preview ofGroup(Visit visit, String group) {
        return new Preview(
                ReplayGroups.warnings(group),
                false,
                Optional.of(visit.admin().describeGroup(group))
                        .filter(shown -> shown.group().members().isEmpty())
                        .map(GroupOverview::fingerprint));
    }

    private static Preview of(Visit visit, Query query, PreviewChanges.Request request) {
        Optional<String> identity = query.optional("topic").flatMap(topic -> idOf(visit, topic));
        try {
            ChangePreview preview = visit.admin().previewChanges(request);
            List<String> lines =
                    new ArrayList<>(InternalTopics.deletionWarnings(request.deleteTopics()));
            lines.addAll(preview.lines());
            return new Preview(
                    lines,
                    lines.isEmpty() && (!preview.isAvailable() || preview.isRestricted()),
                    identity);
        } catch (MlogException rejected) {
            if (rejected.code() != ErrorCode.POLICY_VIOLATION) {
                throw rejected;
            }
            return new Preview(List.of(rejected.reason()), false, identity);
        }
    }

    private static Optional<String> idOf(Visit visit, String topic) {
        try {
            return Optional.of(visit.admin().describeTopic(topic).topicId().toString());
        } catch (MlogException failure) {
            if (failure.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED
                    && failure.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                throw failure;
            }
            return Optional.empty();
        }
    }

    private static PreviewChanges.Request ofRecords(Query query) {
        return PreviewChanges.Request.ofRecords(
                List.of(
                        new PartitionOffset(
                                query.text("topic"),
                                query.partition().partition(),
                                query.number("offset"))));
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
