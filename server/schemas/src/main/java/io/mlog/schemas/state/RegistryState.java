package io.mlog.schemas.state;

import io.mlog.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the records of the registry's topic add up to. It changes only through {@link
 * LogRecords#apply}, so every broker that has read up to an offset has the same state. Owned by the
 * registry's thread.
 */
public final class RegistryState {
    /** The heap of a map entry with its key, beyond the characters. */
    private static final int ENTRY_BYTES = 300;

    private final NavigableMap<Subject, NavigableMap<Integer, Version>> subjects = new TreeMap<>();

    /** More than one schema has an ID only if another program wrote the topic; the first counts. */
    private final Map<Id, List<StoredSchema>> byId = new LinkedHashMap<>();

    private final Map<UUID, List<StoredSchema>> byGuid = new HashMap<>();
    private final NavigableMap<String, Integer> highestIds = new TreeMap<>();
    private final Map<String, Integer> highestRemovedIds = new HashMap<>();
    private final Map<LogKey, String> settings = new HashMap<>();
    private final Map<LogKey, Set<Bytes>> spellings = new HashMap<>();
    private long heapBytes;
    private long removals;

    private record Id(String context, int number) {}

    /** In the order of their names, including those whose versions are all soft-deleted. */
    public Set<Subject> subjects() {
        return Collections.unmodifiableSet(subjects.keySet());
    }

    /** The oldest first. */
    public List<Version> versions(Subject subject, boolean withDeleted) {
        return versionsOf(subject).values().stream()
                .filter(each -> withDeleted || !each.deleted())
                .toList();
    }

    /** Also if it is soft-deleted. */
    public Optional<Version> version(Subject subject, int number) {
        return Optional.ofNullable(versionsOf(subject).get(number));
    }

    public Optional<Version> latest(Subject subject, boolean withDeleted) {
        return versionsOf(subject).descendingMap().values().stream()
                .filter(each -> withDeleted || !each.deleted())
                .findFirst();
    }

    private NavigableMap<Integer, Version> versionsOf(Subject subject) {
        return subjects.getOrDefault(subject, Collections.emptyNavigableMap());
    }

    /** Usually one; more if another program gave the ID to several texts. */
    public List<StoredSchema> schemas(String context, int id) {
        return byId.getOrDefault(new Id(context, id), List.of());
    }

    /**
     * The schema that a client means by an ID: the one in a subject that it would use, in its own
     * context or else in another; otherwise the one of its own context.
     */
    public Optional<StoredSchema> schema(String context, int id, Predicate<Subject> used) {
        return Stream.concat(Stream.of(context), contexts().stream())
                .flatMap(each -> schemas(each, id).stream())
                .filter(schema ->
                        schema.versions().stream()
                                .anyMatch(version -> used.test(version.subject())))
                .findFirst()
                .or(() -> schemas(context, id).stream().findFirst());
    }

    /** One for each ID that the schema has. */
    public List<StoredSchema> schemas(UUID guid) {
        return byGuid.getOrDefault(guid, List.of());
    }

    public Stream<StoredSchema> schemas() {
        return byId.values().stream().flatMap(List::stream);
    }

    /** The versions that a schema references directly, as far as they exist. */
    public List<Version> referencedBy(StoredSchema schema) {
        return schema.content().references().stream()
                .flatMap(each -> version(each.subjectIn(schema.context()), each.version()).stream())
                .toList();
    }

    /** The contexts that have ever had a schema. */
    public Set<String> contexts() {
        return Collections.unmodifiableSet(highestIds.keySet());
    }

    /** Including hard-deleted schemas; 0 if there were none. */
    public int highestId(String context) {
        return highestIds.getOrDefault(context, 0);
    }

    /** Whether the topic has the schema, or a record that may have deleted it. */
    public boolean accountsFor(String context, int id) {
        return !schemas(context, id).isEmpty() || id <= highestRemovedIds.getOrDefault(context, 0);
    }

    /** A config or a mode, as a JSON object. */
    public Optional<String> setting(LogKey key) {
        return Optional.ofNullable(settings.get(key));
    }

    /** Redpanda, for example, adds fields to keys. */
    Set<Bytes> otherSpellings(LogKey key) {
        return spellings.getOrDefault(key, Set.of());
    }

    /** An upper estimate. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Rises whenever something that was resolved before may resolve differently. */
    public long removals() {
        return removals;
    }

    /** Forgets everything, before the topic is read again from its start. */
    public void clear() {
        List.of(subjects, byId, byGuid, highestIds, highestRemovedIds, settings, spellings)
                .forEach(Map::clear);
        heapBytes = 0;
        removals++;
    }

    void putVersion(LogKey key, int id, UUID guid, SchemaText content, boolean deleted) {
        String context = key.subject().context();
        StoredSchema schema =
                schemas(context, id).stream()
                        .filter(each -> each.guid().equals(guid) && each.content().equals(content))
                        .findFirst()
                        .orElseGet(() -> add(new StoredSchema(context, id, guid, content)));
        put(new Version(key.subject(), key.version(), schema, deleted));
    }

    private StoredSchema add(StoredSchema schema) {
        byId.computeIfAbsent(new Id(schema.context(), schema.id()), _ -> new ArrayList<>(1))
                .add(schema);
        byGuid.computeIfAbsent(schema.guid(), _ -> new ArrayList<>(1)).add(schema);
        heapBytes += schema.content().heapBytes();
        return schema;
    }

    private void put(Version version) {
        Version before =
                subjects.computeIfAbsent(version.subject(), _ -> new TreeMap<>())
                        .put(version.number(), version);
        if (version.equals(before)) {
            return;
        }
        version.schema().add(version);
        heapBytes += entryBytes(version.subject());
        if (before != null) {
            removals += before.schema().equals(version.schema()) ? 0 : 1;
            release(before);
        }
    }

    private void release(Version version) {
        StoredSchema schema = version.schema();
        schema.remove(version);
        heapBytes -= entryBytes(version.subject());
        if (schema.versions().isEmpty()) {
            unindex(byId, new Id(schema.context(), schema.id()), schema);
            unindex(byGuid, schema.guid(), schema);
            noteRemoved(schema.context(), schema.id());
            heapBytes -= schema.content().heapBytes();
        }
    }

    private static <K> void unindex(Map<K, List<StoredSchema>> index, K key, StoredSchema schema) {
        List<StoredSchema> schemas = Objects.requireNonNull(index.get(key));
        schemas.remove(schema);
        if (schemas.isEmpty()) {
            index.remove(key);
        }
    }

    void softDelete(Subject subject, int upToVersion) {
        versions(subject, false).stream()
                .filter(each -> each.number() <= upToVersion)
                .forEach(each -> put(new Version(subject, each.number(), each.schema(), true)));
    }

    /** Of one subject, or of all in a context. */
    void removeSoftDeleted(Subject subject) {
        List<Subject> cleared =
                subject.isWholeContext()
                        ? subjects().stream()
                                .filter(each -> each.context().equals(subject.context()))
                                .toList()
                        : List.of(subject);
        cleared.forEach(each ->
                versions(each, true).stream().filter(Version::deleted).forEach(this::remove));
    }

    void remove(LogKey key) {
        version(key.subject(), key.version()).ifPresent(this::remove);
        String setting = settings.remove(key);
        if (setting != null) {
            heapBytes -= entryBytes(key.subject()) + SchemaText.heapBytes(setting);
        }
        forgetSpellings(key);
    }

    private void remove(Version version) {
        NavigableMap<Integer, Version> versions = versionsOf(version.subject());
        versions.remove(version.number());
        if (versions.isEmpty()) {
            subjects.remove(version.subject());
        }
        removals++;
        release(version);
        forgetSpellings(LogKey.of(version.subject(), version.number()));
    }

    void putSetting(LogKey key, String json) {
        String before = settings.put(key, json);
        heapBytes +=
                SchemaText.heapBytes(json)
                        + (before == null
                                ? entryBytes(key.subject())
                                : -SchemaText.heapBytes(before));
    }

    void noteId(String context, int id) {
        if (!highestIds.containsKey(context)) {
            heapBytes += ENTRY_BYTES + SchemaText.heapBytes(context);
        }
        highestIds.merge(context, id, Math::max);
    }

    void noteRemoved(String context, int id) {
        highestRemovedIds.merge(context, id, Math::max);
    }

    void noteSpelling(LogKey key, Bytes spelling) {
        boolean exists =
                settings.containsKey(key) || version(key.subject(), key.version()).isPresent();
        if (exists && spellings.computeIfAbsent(key, _ -> new LinkedHashSet<>(2)).add(spelling)) {
            heapBytes += entryBytes(key.subject()) + spelling.length();
        }
    }

    private void forgetSpellings(LogKey key) {
        otherSpellings(key).forEach(each -> heapBytes -= entryBytes(key.subject()) + each.length());
        spellings.remove(key);
    }

    /** The heap of one version or setting, without its text. */
    public static long entryBytes(Subject subject) {
        return ENTRY_BYTES
                + SchemaText.heapBytes(subject.context())
                + SchemaText.heapBytes(subject.name());
    }
}
