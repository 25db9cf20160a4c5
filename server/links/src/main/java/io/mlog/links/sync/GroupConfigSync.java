package io.mlog.links.sync;

import io.mlog.config.ShareSettings;
import io.mlog.core.access.UserGroups;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.DeadLetterConfigs;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkState;
import io.mlog.core.metadata.image.LinkedTopic;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.features.FeatureContext;
import io.mlog.links.LinkSteps;
import io.mlog.links.LinkTask;
import io.mlog.links.source.Sources;
import io.mlog.links.sync.GroupOffsets.Group;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.services.Services;
import io.mlog.services.security.Caller;
import io.mlog.services.security.GrantedCaller;
import io.mlog.services.shares.QueueDefaults;
import io.mlog.services.text.ShellWord;
import io.mlog.services.topics.ConfigChange;
import io.mlog.services.topics.ConfigService;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Copies group configs. Runs on the controller. Thread-safe; every method blocks, and fails with an
 * {@link MlogException}.
 *
 * <p>The link copies the configs in each round, because a failover cannot reach the source. The
 * author of the copied dead-letter configs is the link itself, which may write no dead letter. A
 * cutover or failover makes its user the author.
 *
 * <p>A group follows the source until it is used in this cluster, or one of its topics is promoted.
 */
public final class GroupConfigSync implements LinkTask {
    private static final int MAX_SENTENCES = 20;

    private final FeatureContext context;
    private final ConfigService configs;
    private final LocalCoordinators coordinators;
    private final Sources sources;
    private final Map<String, History> histories = new ConcurrentHashMap<>();

    /**
     * The source's configs in the last round, which distinguish a config that was removed there
     * from one that was added here. Its monitor keeps a round from overlapping with a cutover.
     */
    private static final class History {
        volatile Map<String, Optional<Map<String, String>>> last = Map.of();
    }

    /**
     * A group of the link that needs attention.
     *
     * @param topics its topics in the link; none if it has not read any topic yet
     * @param changes what to copy
     * @param missing why configs that decide about its records cannot be copied
     * @param warnings about other configs that are not copied
     */
    private record Entry(
            String group,
            Set<String> topics,
            List<ConfigChange> changes,
            Optional<String> missing,
            List<String> warnings) {

        boolean movesWith(Collection<String> selected) {
            return topics.isEmpty() || !Collections.disjoint(topics, selected);
        }
    }

    /**
     * What a cutover would report.
     *
     * @param denials the permissions for dead letters that the user lacks
     * @param missing the groups whose configs cannot be read
     */
    public record Plan(List<String> denials, List<String> missing, List<String> warnings) {}

    public GroupConfigSync(FeatureContext context, Services services, Sources sources) {
        this.context = context;
        this.configs = services.configs();
        this.coordinators = new LocalCoordinators(context, services.groups());
        this.sources = sources;
    }

    @Override
    public void run(Link link) {
        if (image().links().topicsOf(link.name()).stream()
                .noneMatch(topic -> topic.state() == LinkState.FOLLOWING)) {
            histories.remove(link.name());
            return;
        }
        History history = history(link);
        synchronized (history) {
            Optional<String> missing =
                    copy(link, history).stream()
                            .flatMap(entry -> entry.missing().stream())
                            .findFirst();
            if (missing.isPresent()) {
                throw new MlogException(ErrorCode.POLICY_VIOLATION, missing.get());
            }
        }
    }

    /** Checks a cutover of these topics by this user. Changes nothing. */
    public Plan plan(Link link, Collection<String> topics, Caller user) {
        List<String> denials = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (Entry entry : compare(link, read(link), history(link))) {
            if (!entry.movesWith(topics)) {
                continue;
            }
            entry.missing().ifPresent(missing::add);
            warnings.addAll(entry.warnings());
            Map<String, String> after = new HashMap<>(stored(entry.group()));
            entry.changes().forEach(change -> after.remove(change.name()));
            after.putAll(ConfigChange.values(entry.changes()));
            DeadLetterConfigs letters = new DeadLetterConfigs(after);
            if (awaitsAuthor(link, entry.group())
                    || entry.changes().stream()
                            .map(ConfigChange::name)
                            .filter(DeadLetterConfigs.NAMES::contains)
                            .anyMatch(letters::isEnabled)) {
                denial(user, entry, letters).ifPresent(denials::add);
                letters.topic()
                        .filter(topic -> !topics.contains(topic) || !isUsable(topic))
                        .flatMap(topic -> aboutDeadLetterTopic(entry.group(), topic))
                        .ifPresent(warnings::add);
            }
        }
        return new Plan(limited(denials), limited(missing), limited(warnings));
    }

    /** Copies the configs, and makes the user the author for the groups of these topics. */
    public void copyForCutover(Link link, Collection<String> topics, Caller user) {
        History history = history(link);
        synchronized (history) {
            for (Entry entry : copy(link, history)) {
                if (entry.movesWith(topics) && awaitsAuthor(link, entry.group())) {
                    adopt(entry.group(), user);
                }
            }
        }
    }

    /**
     * Makes the user the author for the link's groups, without the source. A missing permission
     * must not prevent a failover, so it is only noted, and failed records wait.
     */
    public void adoptForFailover(Link link, Caller user, Consumer<String> notes) {
        for (String group : awaitingAuthor(link)) {
            try {
                adopt(group, user);
            } catch (MlogException e) {
                notes.accept(
                        "the failed records of group '%s' wait until its dead letters are configured again, as 'mlog why group' explains: %s"
                                .formatted(group, e.reason()));
            }
        }
    }

    /** Releases the state of deleted links. Does not block. */
    public void prune() {
        histories.keySet().retainAll(image().links().byName().keySet());
    }

    private List<Entry> copy(Link link, History history) {
        var there = read(link);
        List<Entry> entries = compare(link, there, history);
        Caller broker = context.callers().caller(UserGroups.of(Principals.NODE), "127.0.0.1");
        for (Entry entry : entries) {
            if (!entry.changes().isEmpty()) {
                change(author(link), entry.group(), entry.changes(), false);
                broker.changed(
                        "copy configs for link " + link.name(),
                        Caller.resource(ResourceType.GROUP, entry.group()));
            }
        }
        history.last = there;
        return entries;
    }

    private Map<String, Optional<Map<String, String>>> read(Link link) {
        return new SourceGroupConfigs(sources.of(link)).read();
    }

    private List<Entry> compare(
            Link link, Map<String, Optional<Map<String, String>>> there, History history) {
        var last = history.last;
        Set<String> awaiting = awaitingAuthor(link);
        Set<String> groups = new TreeSet<>(there.keySet());
        groups.addAll(last.keySet());
        groups.addAll(awaiting);
        Map<String, Optional<List<ConfigChange>>> differing = new TreeMap<>();
        for (String group : groups) {
            Map<String, String> before =
                    last.getOrDefault(group, Optional.empty()).orElse(Map.of());
            Optional<List<ConfigChange>> changes =
                    there.getOrDefault(group, Optional.of(Map.of()))
                            .map(now -> differences(stored(group), before, now));
            if (awaiting.contains(group) || changes.filter(List::isEmpty).isEmpty()) {
                differing.put(group, changes);
            }
        }
        if (differing.isEmpty()) {
            return List.of();
        }
        GroupOffsets source = new GroupOffsets(new SourceBrokers(sources.of(link)), _ -> false);
        GroupOffsets local = new GroupOffsets(coordinators, _ -> false);
        List<Entry> entries = new ArrayList<>();
        differing.forEach((group, changes) ->
                entry(link, group, changes, source, local).ifPresent(entries::add));
        return List.copyOf(entries);
    }

    private static List<ConfigChange> differences(
            Map<String, String> here, Map<String, String> before, Map<String, String> now) {
        List<ConfigChange> changes = new ArrayList<>(ConfigChange.setting(new TreeMap<>(now)));
        changes.removeIf(change -> here.getOrDefault(change.name(), "").equals(change.value()));
        before.forEach((name, value) -> {
            if (!now.containsKey(name) && value.equals(here.get(name))) {
                changes.add(new ConfigChange(name, ConfigChange.Operation.DELETE, null));
            }
        });
        return changes;
    }

    /**
     * Empty for a group that reads only topics outside the link.
     *
     * @param changes empty if the configs cannot be read
     */
    private Optional<Entry> entry(
            Link link,
            String group,
            Optional<List<ConfigChange>> changes,
            GroupOffsets source,
            GroupOffsets local) {
        Set<String> read = visibleTopics(source, group);
        Set<String> topics =
                read.stream()
                        .filter(topic -> linked(link, topic).isPresent())
                        .collect(Collectors.toCollection(TreeSet::new));
        if (topics.isEmpty() && !read.isEmpty()) {
            return Optional.empty();
        }
        List<String> warnings = new ArrayList<>();
        List<ConfigChange> copied = List.of();
        Optional<String> missing = Optional.empty();
        if (changes.isEmpty()) {
            String sentence =
                    "the configs of group '%s' cannot be copied: allow the link's user DESCRIBE_CONFIGS on the group"
                            .formatted(group);
            if (source.find(group).filter(Group::isShare).isPresent()) {
                missing = Optional.of(sentence);
            } else {
                warnings.add(sentence);
            }
        } else if (follows(link, group, topics, local)) {
            copied = accepted(link, group, changes.get(), warnings);
        } else if (!ConfigChange.values(changes.get()).isEmpty()) {
            warnings.add(
                    "group '%s' has moved to this cluster or is used here, so it keeps its configs. To take the source's, run: %s"
                            .formatted(group, command(group, ConfigChange.values(changes.get()))));
        }
        return Optional.of(new Entry(group, topics, copied, missing, warnings));
    }

    /** The copy of the offsets reports a group that the link's user may not describe. */
    private static Set<String> visibleTopics(GroupOffsets source, String group) {
        try {
            return source.topicsOf(group);
        } catch (MlogException e) {
            if (e.code() != ErrorCode.POLICY_VIOLATION) {
                throw e;
            }
            return Set.of();
        }
    }

    /** A local group with other topics is not the link's, whatever its name. */
    private boolean follows(Link link, String group, Set<String> topics, GroupOffsets local) {
        return !image().links().movedGroupsOf(link.name()).contains(group)
                && local.find(group).filter(Group::hasMembers).isEmpty()
                && topics.stream()
                        .flatMap(topic -> linked(link, topic).stream())
                        .allMatch(topic -> topic.state() == LinkState.FOLLOWING)
                && topics.containsAll(local.topicsOf(group));
    }

    /** A value that this cluster rejects must not keep the group's other configs away. */
    private List<ConfigChange> accepted(
            Link link, String group, List<ConfigChange> changes, List<String> warnings) {
        if (changes.isEmpty() || rejection(link, group, changes).isEmpty()) {
            return changes;
        }
        List<ConfigChange> valid = new ArrayList<>();
        for (ConfigChange change : changes) {
            valid.add(change);
            rejection(link, group, valid)
                    .ifPresent(reason -> {
                        valid.remove(change);
                        warnings.add(
                                "the config %s of group '%s' is not copied: %s"
                                        .formatted(change.name(), group, reason));
                    });
        }
        return valid;
    }

    private Optional<String> rejection(Link link, String group, List<ConfigChange> changes) {
        try {
            change(author(link), group, changes, true);
            return Optional.empty();
        } catch (MlogException e) {
            if (e.code() != ErrorCode.INVALID_CONFIG) {
                throw e;
            }
            return Optional.of(e.reason());
        }
    }

    private static Optional<String> denial(Caller user, Entry entry, DeadLetterConfigs letters) {
        Map<String, Operation> needs = new TreeMap<>();
        entry.topics().forEach(topic -> needs.put(topic, Operation.READ));
        letters.topic().ifPresent(topic -> needs.put(topic, Operation.WRITE));
        needs.entrySet()
                .removeIf(need -> user.may(need.getValue(), ResourceType.TOPIC, need.getKey()));
        return needs.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the dead letters of group '%s' will use the permissions of %s, which are not sufficient: run the cutover as another user, or run %s"
                                .formatted(
                                        entry.group(),
                                        user.principal(),
                                        needs.entrySet().stream()
                                                .map(need ->
                                                        user.aclCommand(
                                                                need.getValue(), need.getKey()))
                                                .collect(Collectors.joining(" && "))));
    }

    private Optional<String> aboutDeadLetterTopic(String group, String topic) {
        if (!isUsable(topic)) {
            return Optional.of(
                    "the dead-letter topic %s of group '%s' is missing or unusable in this cluster: add it to the link, or run 'mlog why group' after the cutover"
                            .formatted(topic, group));
        }
        return image().topic(topic)
                .filter(found -> !image().links().isWritable(found.id()))
                .map(_ ->
                        "the failed records of group '%s' will wait until their dead-letter topic %s is promoted too"
                                .formatted(group, topic));
    }

    /** Sets the dead-letter configs again. Records wait for a topic that the link did not bring. */
    private void adopt(String group, Caller user) {
        DeadLetterConfigs letters = new DeadLetterConfigs(stored(group));
        Map<String, String> values = new TreeMap<>();
        DeadLetterConfigs.NAMES.stream()
                .filter(letters::isEnabled)
                .forEach(name -> values.put(name, letters.value(name)));
        if (letters.topic().filter(topic -> !isUsable(topic)).isPresent()
                && letters.value(QueueDefaults.WAIT).isEmpty()) {
            values.put(QueueDefaults.WAIT, "true");
        }
        change(user, group, ConfigChange.setting(values), false);
        user.changed("configure dead letters", Caller.resource(ResourceType.GROUP, group));
    }

    private boolean isUsable(String deadLetterTopic) {
        return QueueDefaults.acceptsDeadLetters(image(), deadLetterTopic)
                && deadLetterTopic.startsWith(
                        context.config().settings().of(ShareSettings.DEAD_LETTER_TOPIC_PREFIX));
    }

    private void change(
            Caller caller, String group, List<ConfigChange> changes, boolean onlyCheck) {
        LinkSteps.await(
                configs.change(caller, ConfigOwner.group(group), changes, false, onlyCheck));
    }

    private static Caller author(Link link) {
        return GrantedCaller.author(DeadLetterConfigs.linkPrincipal(link.name()));
    }

    private Set<String> awaitingAuthor(Link link) {
        return image().configs().keySet().stream()
                .filter(owner -> owner.kind() == ConfigOwner.Kind.GROUP)
                .map(ConfigOwner::name)
                .filter(group -> awaitsAuthor(link, group))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean awaitsAuthor(Link link, String group) {
        return DeadLetterConfigs.of(image(), group).copiedBy().equals(Optional.of(link.name()));
    }

    private Optional<LinkedTopic> linked(Link link, String topic) {
        MetadataImage image = image();
        return image.topic(topic)
                .flatMap(found -> image.links().topic(found.id()))
                .filter(found -> found.link().equals(link.name()));
    }

    private static String command(String group, Map<String, String> values) {
        return new TreeMap<>(values)
                .entrySet().stream()
                        .map(each ->
                                " --set %s=%s"
                                        .formatted(
                                                ShellWord.of(each.getKey()),
                                                ShellWord.of(each.getValue())))
                        .collect(
                                Collectors.joining(
                                        "", "mlog config --group " + ShellWord.of(group), ""));
    }

    private static List<String> limited(List<String> sentences) {
        List<String> first = new ArrayList<>(sentences.stream().limit(MAX_SENTENCES).toList());
        if (sentences.size() > MAX_SENTENCES) {
            first.add(
                    "%d further findings about group configs are omitted"
                            .formatted(sentences.size() - MAX_SENTENCES));
        }
        return first;
    }

    private History history(Link link) {
        return histories.computeIfAbsent(link.name(), _ -> new History());
    }

    private Map<String, String> stored(String group) {
        return image().configs(ConfigOwner.group(group));
    }

    private MetadataImage image() {
        return context.log().image();
    }
}
