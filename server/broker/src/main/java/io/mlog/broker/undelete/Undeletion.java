package io.mlog.broker.undelete;

import io.mlog.core.kept.KeptReplica;
import io.mlog.core.kept.ReturnPlan;
import io.mlog.core.metadata.MetadataMachine;
import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.KeptStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataLog;
import io.mlog.core.metadata.image.KeptImage;
import io.mlog.core.metadata.image.KeptTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.InternalTopics;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.TopicId;
import io.mlog.model.TopicName;
import io.mlog.protocol.ChangeKeptFiles;
import io.mlog.protocol.ListDeletedTopics;
import io.mlog.protocol.SurveyKeptFiles;
import io.mlog.protocol.UndeleteTopic;
import io.mlog.services.security.Caller;
import io.mlog.services.topics.NewTopic;
import io.mlog.services.topics.TopicChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Serves one UndeleteTopic request: selects the entry, surveys the brokers, plans, prepares the
 * holders, and submits one metadata command. Only that command changes what clients see, so the
 * request can be repeated after a failure at any step. One use, one thread; blocks.
 */
final class Undeletion {
    private static final String SUFFIX = "-undeleted";
    private static final int MAX_LISTED = 10;

    private final MetadataLog log;
    private final Brokers brokers;
    private final TopicChanges changes;
    private final Caller caller;
    private final String schemasTopic;
    private final MetadataImage image;
    private final UndeleteTopic.Request request;

    /** Brokers that have failed a survey of this request; they are not queried again. */
    private final Set<Integer> unreachable = new TreeSet<>();

    /** An entry, with one of the causes of {@link ListDeletedTopics}. */
    private record Candidate(TopicId id, String cause) {
        /** Whether it stands for a whole topic, and not for some records of one. */
        boolean isWholeTopic() {
            return cause.equals(ListDeletedTopics.DELETION)
                    || cause.equals(ListDeletedTopics.UNKNOWN_DIRECTORY);
        }
    }

    /** The image must contain every change that was committed before the request. */
    Undeletion(
            MetadataLog log,
            Brokers brokers,
            TopicChanges changes,
            String schemasTopic,
            MetadataImage image,
            UndeleteTopic.Request request) {
        this.log = log;
        this.brokers = brokers;
        this.changes = changes;
        this.caller = changes.caller();
        this.schemasTopic = schemasTopic;
        this.image = image;
        this.request = request;
    }

    UndeleteTopic.Response run() {
        List<Candidate> candidates = request.reclaimName() ? claimants() : candidates();
        if (candidates.isEmpty()) {
            return repeated();
        }
        if (candidates.size() > 1) {
            throw ambiguous(candidates);
        }
        Candidate entry = candidates.getFirst();
        String name = name(entry);
        Optional<NameClaim> claim = claim(entry, name);
        if (claim.isPresent() && claim.get().undeleted().isPresent()) {
            return submit(entry, name, claim.get().step(List.of()), claim, List.of(), () -> {});
        }
        Optional<KeptTopic> kept = image.kept().topic(entry.id());
        ReturnPlan plan = ReturnPlan.of(kept.orElse(null), logsOf(entry.id()), unreachable);
        if (plan.partitions().isEmpty()) {
            throw nothingKept();
        }
        List<String> warnings = ReturnText.warnings(image, entry.cause(), kept, plan);
        KeptStep step =
                kept.isPresent()
                        ? new KeptStep.Undelete(entry.id(), name, plan.holders())
                        : new KeptStep.Adopt(entry.id(), request.topic(), name, plan.holders());
        return submit(
                entry,
                name,
                claim.map(it -> it.step(plan.holders())).orElse(step),
                claim,
                warnings,
                () -> prepare(entry.id(), plan));
    }

    private UndeleteTopic.Response submit(
            Candidate entry,
            String name,
            KeptStep step,
            Optional<NameClaim> claim,
            List<String> losses,
            Runnable prepare) {
        List<String> warnings = new ArrayList<>(losses);
        claim.ifPresent(it -> warnings.addAll(it.warnings()));
        MetadataCommand command = new MetadataCommand.ChangeKept(step);
        TopicImage planned = topicOf(MetadataMachine.preview(image, command, log.admission()));
        NewTopic wanted =
                new NewTopic(
                        name,
                        planned.partitions().size(),
                        planned.replicationFactor(),
                        List.of(),
                        planned.configs());
        String action =
                "undelete %s (ID %s)".formatted(request.topic(), entry.id())
                        + claim.map(NameClaim::renamings).orElse("");
        Brokers.await(
                changes.create(
                        action, wanted, true, () -> CompletableFuture.completedFuture(planned)));
        if (request.dryRun()) {
            return response(planned, false, warnings, List.of());
        }

        requireAccepted(warnings);
        prepare.run();
        TopicImage created =
                Brokers.await(
                        changes.create(
                                action,
                                wanted,
                                false,
                                () -> log.submit(command).thenApply(Undeletion::topicOf)));
        return response(created, true, warnings, ReturnText.waitingFor(image, created));
    }

    private List<Candidate> candidates() {
        Map<TopicId, Candidate> found = new TreeMap<>(Listing.ORDER);
        for (KeptTopic kept : image.kept().topics().values()) {
            if (kept.name().equals(request.topic()) && isSelected(kept.id())) {
                found.put(kept.id(), new Candidate(kept.id(), Listing.causeOf(kept)));
            }
        }
        if (request.topicId().map(id -> LocalFiles.isSetAside(image, id)).orElse(true)) {
            for (SurveyKeptFiles.Response response : survey(request.topicId()).values()) {
                for (SurveyKeptFiles.Total total : response.totals()) {
                    TopicId id = total.topicId();
                    total.setAside()
                            .filter(_ -> LocalFiles.isSetAside(image, id))
                            .ifPresent(cause -> found.put(id, new Candidate(id, cause)));
                }
            }
        }
        return List.copyOf(found.values());
    }

    /** The deleted and undeleted topics that had the name; empty if one has it back already. */
    private List<Candidate> claimants() {
        String name = request.topic();
        if (name.equals(schemasTopic) || !request.newName().orElse(name).equals(name)) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    name.equals(schemasTopic)
                            ? "topic '%s' belongs to the schema registry, and cannot be renamed"
                                    .formatted(name)
                            : "a topic can reclaim only its former name '%s': omit the new name"
                                    .formatted(name));
        }
        Set<TopicId> ids = new TreeSet<>(Listing.ORDER);
        for (KeptTopic kept : image.kept().topics().values()) {
            if (kept.name().equals(name)
                    && kept.cause() instanceof KeptTopic.Deletion
                    && isSelected(kept.id())) {
                ids.add(kept.id());
            }
        }
        List<TopicImage> returned = returned();
        if (ids.isEmpty() && returned.stream().anyMatch(topic -> topic.name().equals(name))) {
            return List.of();
        }
        returned.forEach(topic -> ids.add(topic.id()));
        if (ids.size() > 1) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "several topics had the name '%s', such as %s: select one with --id"
                            .formatted(
                                    name,
                                    ids.stream()
                                            .limit(MAX_LISTED)
                                            .map(this::withPresentName)
                                            .collect(Collectors.joining(", "))));
        }
        return ids.stream().map(id -> new Candidate(id, ListDeletedTopics.DELETION)).toList();
    }

    private String withPresentName(TopicId id) {
        return id + image.topic(id).map(it -> " (now " + it.name() + ")").orElse(" (deleted)");
    }

    private Optional<NameClaim> claim(Candidate entry, String name) {
        if (!request.reclaimName()) {
            return Optional.empty();
        }
        NameClaim claim = NameClaim.of(image, entry.id(), name, freeName("-displaced"));
        claim.authorize(caller);
        return Optional.of(claim);
    }

    private boolean isSelected(TopicId id) {
        return request.topicId().map(id::equals).orElse(true);
    }

    private List<KeptReplica> logsOf(TopicId id) {
        List<KeptReplica> logs = new ArrayList<>();
        survey(Optional.of(id))
                .forEach((broker, response) ->
                        response.logs().forEach(each -> logs.add(replica(broker, id, each))));
        return logs;
    }

    private Map<Integer, SurveyKeptFiles.Response> survey(Optional<TopicId> id) {
        Brokers.Responses<SurveyKeptFiles.Response> responses =
                brokers.survey(
                        image,
                        Brokers.all(image).stream()
                                .filter(broker -> !unreachable.contains(broker))
                                .toList(),
                        new SurveyKeptFiles.Request(
                                image.appliedIndex(),
                                id,
                                Optional.of(request.topic()),
                                Optional.empty(),
                                Optional.empty(),
                                true));
        unreachable.addAll(responses.failures().keySet());
        return responses.received();
    }

    private KeptReplica replica(int broker, TopicId id, SurveyKeptFiles.Log range) {
        return new KeptReplica(
                broker,
                id,
                request.topic(),
                range.partition(),
                KeptReplica.Kind.valueOf(range.kind()),
                range.startOffset(),
                range.endOffset(),
                range.committedOffset(),
                range.exact(),
                range.lastEpoch(),
                range.bytes(),
                range.holes().stream()
                        .map(it -> new OffsetGap(it.startOffset(), it.endOffset()))
                        .toList());
    }

    private String name(Candidate entry) {
        String former = request.topic();
        // The registry trusts every record of its topic, so only that topic may take the name.
        boolean mayKeepName =
                entry.cause().equals(ListDeletedTopics.DELETION)
                        || (entry.isWholeTopic()
                                && !InternalTopics.contains(former)
                                && !former.equals(schemasTopic));
        String name =
                request.newName()
                        .orElseGet(() ->
                                request.reclaimName()
                                                || (mayKeepName && image.topic(former).isEmpty())
                                        ? former
                                        : freeName(SUFFIX));
        caller.requireClusterOrTopic(Operation.CREATE, name);
        InternalTopics.refuse(name, "choose another name for the undeleted topic");
        if (name.equals(former) ? !mayKeepName : name.equals(schemasTopic)) {
            throw new MlogException(
                    ErrorCode.INVALID_TOPIC,
                    "only a deleted topic '%s' can come back under that name: choose another name"
                            .formatted(name));
        }
        return name;
    }

    /** Skips only the names that the caller may know of. */
    private String freeName(String first) {
        for (int i = 1; ; i++) {
            String suffix = i == 1 ? first : first + "-" + i;
            int length = Math.min(request.topic().length(), TopicName.MAX_LENGTH - suffix.length());
            String name = request.topic().substring(0, length) + suffix;
            if (image.topic(name).isEmpty() || !mayKnow(name)) {
                return name;
            }
        }
    }

    private boolean mayKnow(String topic) {
        return caller.sees(topic)
                || caller.isGrantedOnCluster(Operation.CREATE)
                || caller.may(Operation.CREATE, ResourceType.TOPIC, topic);
    }

    private void requireAccepted(List<String> warnings) {
        List<String> others =
                warnings.stream()
                        .filter(each -> !request.acceptedWarnings().contains(each))
                        .toList();
        if (!others.isEmpty()) {
            throw new MlogException(
                    ErrorCode.POLICY_VIOLATION,
                    "nothing was undeleted, because of a warning that was not accepted. %s Repeat the undeletion to review it."
                            .formatted(String.join(" ", others)));
        }
    }

    private void prepare(TopicId id, ReturnPlan plan) {
        Set<Integer> holders = new TreeSet<>();
        plan.holders().forEach(each -> holders.addAll(each.brokers()));
        holders.removeAll(unreachable);
        List<ChangeKeptFiles.Copy> copies =
                plan.copies().stream()
                        .map(it ->
                                new ChangeKeptFiles.Copy(
                                        it.partition(),
                                        it.holder(),
                                        it.source(),
                                        it.from(),
                                        it.to()))
                        .toList();
        Map<Integer, String> failures =
                brokers.change(
                                image,
                                holders,
                                new ChangeKeptFiles.Request(
                                        image.appliedIndex(), List.of(id), copies, List.of()))
                        .failures();
        if (!failures.isEmpty()) {
            Map.Entry<Integer, String> failure = failures.entrySet().iterator().next();
            throw new MlogException(
                    ErrorCode.BROKER_NOT_AVAILABLE,
                    "nothing was undeleted, because %s could not prepare its files (%s): repeat the undeletion"
                            .formatted(
                                    Brokers.names(image, List.of(failure.getKey())).getFirst(),
                                    failure.getValue()));
        }
    }

    /** Reports the latest topic that has already come back. */
    private UndeleteTopic.Response repeated() {
        List<TopicImage> returned = returned();
        if (returned.isEmpty()) {
            throw nothingKept();
        }
        String name = request.newName().orElse(returned.getLast().name());
        TopicImage topic =
                returned.stream()
                        .filter(each -> each.name().equals(name))
                        .findAny()
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.TOPIC_ALREADY_EXISTS,
                                        "topic '%s' was already undeleted as '%s'"
                                                .formatted(
                                                        request.topic(),
                                                        returned.getLast().name())));
        return response(topic, true, List.of(), ReturnText.waitingFor(image, topic));
    }

    /**
     * The topics that have come back, oldest first. Of one command, the displaced topic is first.
     */
    private List<TopicImage> returned() {
        return image.kept().returned().entrySet().stream()
                .filter(each ->
                        each.getValue().formerName().equals(request.topic())
                                && isSelected(each.getKey()))
                .sorted(
                        Map.Entry.<TopicId, KeptImage.Returned>comparingByValue(
                                        Comparator.comparingLong(KeptImage.Returned::index))
                                .thenComparing(each -> hasRequestedName(each.getKey())))
                .flatMap(each -> image.topic(each.getKey()).stream())
                .filter(topic -> mayKnow(topic.name()))
                .toList();
    }

    private boolean hasRequestedName(TopicId id) {
        return request.topic().equals(image.topicNames().get(id));
    }

    private MlogException nothingKept() {
        return new MlogException(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                "no data of topic '%s'%s is kept: 'mlog topic deleted' lists what can be undeleted%s"
                        .formatted(
                                request.topic(),
                                request.topicId().map(id -> " with ID " + id).orElse(""),
                                unreachable.isEmpty()
                                        ? ""
                                        : "; the data that is set aside on %s is unknown"
                                                .formatted(
                                                        String.join(
                                                                ", ",
                                                                Brokers.names(
                                                                        image, unreachable)))));
    }

    private MlogException ambiguous(List<Candidate> candidates) {
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "several entries have the name '%s', such as %s: compare them with 'mlog topic deleted %s', and select one with --id"
                        .formatted(
                                request.topic(),
                                candidates.stream()
                                        .limit(MAX_LISTED)
                                        .map(each -> each.id() + " (" + each.cause() + ")")
                                        .collect(Collectors.joining(", ")),
                                request.topic()));
    }

    private UndeleteTopic.Response response(
            TopicImage topic, boolean done, List<String> warnings, List<String> waitingFor) {
        return new UndeleteTopic.Response(
                request.topic(),
                topic.id(),
                topic.name(),
                topic.partitions().size(),
                done,
                warnings,
                waitingFor);
    }

    private static TopicImage topicOf(CommandResult result) {
        if (Brokers.done(result).outcome() instanceof CommandResult.Outcome.Topic(var topic)) {
            return topic;
        }
        throw new IllegalStateException("unexpected result of an undeletion: " + result);
    }
}
