package io.mlog.links.verify;

import io.mlog.core.metadata.image.Link;
import io.mlog.features.FeatureContext;
import io.mlog.links.setup.TopicFilter;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupSync;
import io.mlog.links.sync.SourceBrokers;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.VerifyLink;
import io.mlog.services.cluster.BrokerService;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Serves the steps of {@code mlog link verify}: first the records, and then the groups. Any thread;
 * the thread that removes unmatched records from the map owns them.
 */
public final class Verification {
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final FeatureContext context;
    private final BrokerService broker;
    private final Sources sources;
    private final GroupSync groups;
    private final Map<Long, Kept> betweenSteps = new ConcurrentHashMap<>();

    private record Kept(UnmatchedRecords records, long sinceNanos) {}

    public Verification(
            FeatureContext context, BrokerService broker, Sources sources, GroupSync groups) {
        this.context = context;
        this.broker = broker;
        this.sources = sources;
        this.groups = groups;
    }

    /** Runs one step. Blocks. */
    public VerifyLink.Response verify(VerifyLink.Request request) {
        Link link = context.log().image().links().existing(request.link());
        TopicFilter selected = new TopicFilter(request.topics(), List.of());
        Cursor cursor = request.cursor().map(Cursor::parse).orElseGet(Cursor::new);
        if (cursor.inGroups) {
            GroupSync.Comparison compared = groups.compare(link, selected, cursor.name);
            compared.next().ifPresent(group -> cursor.moveTo(group, 0));
            return new VerifyLink.Response(
                    0,
                    0,
                    0,
                    0,
                    compared.groups(),
                    compared.differences(),
                    compared.notes(),
                    compared.next().map(_ -> cursor.toString()));
        }
        SourceBrokers source = new SourceBrokers(sources.of(link));
        Kept kept = betweenSteps.remove(cursor.ticket);
        if (kept == null && cursor.ticket != 0) {
            // The controller has changed, or the client has repeated a step.
            cursor.begin(Cursor.Pass.COMPARE, 0);
        }
        cursor.ticket = 0;
        UnmatchedRecords unmatched =
                kept == null ? new UnmatchedRecords(context.memory()) : kept.records();
        try {
            return run(
                    new TopicsStep(context, broker, link, source, cursor, unmatched),
                    request,
                    selected);
        } finally {
            if (cursor.ticket == 0) {
                unmatched.close();
            } else {
                betweenSteps.put(cursor.ticket, new Kept(unmatched, System.nanoTime()));
            }
        }
    }

    /** Releases the memory of interrupted commands. Does not block. */
    public void prune() {
        betweenSteps.forEach((ticket, kept) -> {
            if (System.nanoTime() - kept.sinceNanos() > ABANDONED_NANOS
                    && betweenSteps.remove(ticket, kept)) {
                kept.records().close();
            }
        });
    }

    private static VerifyLink.Response run(
            TopicsStep step, VerifyLink.Request request, TopicFilter selected) {
        NavigableSet<String> topics = step.topics(selected);
        if (request.cursor().isEmpty()) {
            for (String pattern : request.topics().isEmpty() ? List.of(".*") : request.topics()) {
                if (topics.stream().noneMatch(new TopicFilter(List.of(pattern), List.of()))) {
                    throw new MlogException(
                            ErrorCode.INVALID_REQUEST,
                            "link %1$s has no topic that matches %2$.200s: mlog link describe %1$s lists its topics"
                                    .formatted(request.link(), pattern));
                }
            }
        }
        return step.run(topics);
    }
}
