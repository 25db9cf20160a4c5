package io.mlog.client;

import io.mlog.model.ByteSize;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.Plural;
import io.mlog.model.ResourceType;
import io.mlog.protocol.ListClients;
import io.mlog.protocol.PreviewChanges;
import io.mlog.protocol.PreviewChanges.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a set of changes would delete, added up over the brokers that respond. Immutable.
 *
 * @see AdminClient#previewChanges
 */
public final class ChangePreview {
    private static final int MAX_LISTED = 20;
    private static final long BROKER_MS = 5000;

    private static final String KEYS = "keys";

    /** A long list is truncated, so final effects and large ones come first. */
    private static final Comparator<Effect> GRAVEST_FIRST =
            Comparator.comparing((Effect effect) -> !isFinal(effect))
                    .thenComparing(Comparator.comparingLong(Effect::records).reversed())
                    .thenComparing(Effect::topic);

    private final boolean available;
    private final List<Effect> effects;
    private final List<String> settings;
    private final boolean restricted;
    private final List<String> uses;

    ChangePreview(Collection<PreviewChanges.Response> responses) {
        this(responses, List.of());
    }

    private ChangePreview(Collection<PreviewChanges.Response> responses, List<String> uses) {
        this.uses = uses;
        Map<List<String>, Effect> merged = new LinkedHashMap<>();
        for (PreviewChanges.Response response : responses) {
            for (Effect each : response.effects()) {
                merged.merge(List.of(each.topic(), each.kind()), each, ChangePreview::sum);
            }
        }
        available = !responses.isEmpty();
        // The keys of an empty topic do not matter.
        effects =
                merged.values().stream()
                        .filter(it -> !it.kind().equals(KEYS) || it.records() > 0 || isPartial(it))
                        .sorted(GRAVEST_FIRST)
                        .toList();
        settings = responses.stream().flatMap(it -> it.settings().stream()).distinct().toList();
        restricted = responses.stream().anyMatch(PreviewChanges.Response::restricted);
    }

    static ChangePreview of(ClusterCaller caller, PreviewChanges.Request request) {
        LiveNodes nodes = new LiveNodes(caller, BROKER_MS);
        try {
            return new ChangePreview(
                    nodes.ask(request).values(), uses(nodes, request.deleteTopics()));
        } catch (MlogException e) {
            if (e.code() == ErrorCode.POLICY_VIOLATION) {
                throw e;
            }
            // A change must stay possible if the brokers are too busy or unreachable.
            return new ChangePreview(List.of());
        }
    }

    /**
     * The clients that still use the topics; empty if the brokers cannot list them for this client.
     */
    private static List<String> uses(LiveNodes nodes, List<String> topics) {
        if (topics.isEmpty()
                || !nodes.may(
                        Operation.DESCRIBE, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
            return List.of();
        }
        try {
            var request =
                    new ListClients.Request(
                            topics.size() == 1 ? Optional.of(topics.get(0)) : Optional.empty(),
                            Optional.empty());
            return ClientList.of(nodes, request).uses(topics);
        } catch (MlogException unavailable) {
            return List.of();
        }
    }

    /** Whether any broker has computed the preview. If not, the effects are unknown. */
    public boolean isAvailable() {
        return available;
    }

    /** Whether ACLs may hide effects from this client. */
    public boolean isRestricted() {
        return restricted;
    }

    /** Returns the effects on topics, the final and the large ones first. */
    public List<Effect> effects() {
        return effects;
    }

    /**
     * Returns the preview as text, with one line for each of the first 20 effects. The list is
     * empty if no effect is known.
     */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        settings.forEach(sentence -> lines.add("settings: " + sentence));
        effects.stream().limit(MAX_LISTED).forEach(effect -> lines.add(line(effect)));
        if (effects.size() > MAX_LISTED) {
            List<Effect> rest = effects.subList(MAX_LISTED, effects.size());
            lines.add(
                    "%s: %s; %s of them cannot be undone."
                            .formatted(
                                    Plural.of(
                                            rest.size(),
                                            "more change of a topic",
                                            "more changes of topics"),
                                    amount(
                                            rest.stream()
                                                    .reduce(ChangePreview::sumOfTopics)
                                                    .orElseThrow()),
                                    rest.stream().filter(ChangePreview::isFinal).count()));
        }
        uses.stream().filter(line -> !effects.isEmpty()).limit(MAX_LISTED).forEach(lines::add);
        if (restricted && !settings.isEmpty()) {
            lines.add("settings: topics that ACLs may hide from you are not listed.");
        }
        return List.copyOf(lines);
    }

    private static String line(Effect effect) {
        return "topic %s: %s%s.%s"
                .formatted(
                        effect.topic(),
                        effect.reason(),
                        effect.partitions() == 0 ? "" : ": " + amount(effect),
                        effect.undo().isEmpty() ? "" : " " + effect.undo());
    }

    private static String amount(Effect effect) {
        if (effect.counted() == 0 && isPartial(effect)) {
            return "an unknown number of records, because no partition leader has counted them";
        }
        String counted =
                effect.records() == 0
                        ? "no records at present"
                        : "%s %s (%s on disk%s)"
                                .formatted(
                                        effect.kind().equals("compaction") ? "up to" : "about",
                                        Plural.of(effect.records(), "record"),
                                        ByteSize.of(effect.localBytes()),
                                        effect.remoteBytes() == 0
                                                ? ""
                                                : ", "
                                                        + ByteSize.of(effect.remoteBytes())
                                                        + " in the remote store");
        return isPartial(effect)
                ? "%s in %s, and an unknown number in %s that no leader has counted"
                        .formatted(
                                counted,
                                Plural.of(effect.counted(), "partition"),
                                Plural.of(effect.partitions() - effect.counted(), "partition"))
                : counted;
    }

    private static boolean isPartial(Effect effect) {
        return effect.counted() < effect.partitions();
    }

    private static boolean isFinal(Effect effect) {
        return effect.undoMs().isEmpty() && !effect.undo().isEmpty();
    }

    /** Brokers with different startup settings can disagree, and then the final effect counts. */
    private static Effect sum(Effect one, Effect other) {
        return isFinal(other)
                ? add(other, one, other.partitions())
                : add(one, other, one.partitions());
    }

    private static Effect sumOfTopics(Effect one, Effect other) {
        return add(one, other, one.partitions() + other.partitions());
    }

    private static Effect add(Effect one, Effect other, int partitions) {
        return new Effect(
                one.topic(),
                one.kind(),
                one.reason(),
                partitions,
                one.counted() + other.counted(),
                one.records() + other.records(),
                one.localBytes() + other.localBytes(),
                one.remoteBytes() + other.remoteBytes(),
                one.undoMs(),
                one.undo());
    }
}
