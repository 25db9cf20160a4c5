package io.mlog.schemas.state;

import io.mlog.protocol.Bytes;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.services.memory.MemoryKind;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The index of the registry's topic: what its records add up to, without the schemas' texts. It
 * changes only through {@link LogRecords#apply}. Owned by the registry's thread.
 *
 * <p>Any producer may fill the topic, so the index has a maximum size. Beyond it, the index is
 * <em>partial</em>: it leaves out new versions, but still applies deletes and counts all IDs.
 */
public final class RegistryState {
    /** A mode is not longer. It must stay changeable, because it can forbid deletes. */
    private static final int SHORT_SETTING_CHARS = 64;

    private final long maxBytes;
    private final BiConsumer<StoredSchema, SchemaText> added;

    private final SortedList<Version> versions =
            new SortedList<>(
                    Comparator.comparing(Version::subject).thenComparingInt(Version::number));

    /** More than one schema has an ID only if another program wrote the topic; the first counts. */
    private final SortedList<StoredSchema> byId =
            new SortedList<>(
                    Comparator.comparing(StoredSchema::context).thenComparingInt(StoredSchema::id));

    private final SortedList<StoredSchema> byGuid =
            new SortedList<>(Comparator.comparing(StoredSchema::guid));

    private final SortedList<GuidAlias> byGuidAlias =
            new SortedList<>(Comparator.comparing(GuidAlias::guid));

    /** Maps each name to the instance that the context's entries share. */
    private final Map<String, String> contexts = new TreeMap<>();

    private final IdMarks marks = new IdMarks();
    private final Map<LogKey, String> settings = new TreeMap<>();
    private final Spellings spellings = new Spellings();
    private long footprint;
    private long removals;
    private @Nullable LeftOut leftOut;
    private long resumedOffset;
    private long lastClearOffset = -1;

    /** The first record that was left out, and the indexed entries that such records concern. */
    private record LeftOut(long offset, Set<Subject> subjects, Set<StoredSchema> referenced) {}

    private record GuidAlias(UUID guid, StoredSchema schema) {}

    /** For a few records. */
    public RegistryState() {
        this(Integer.MAX_VALUE, (_, _) -> {});
    }

    /**
     * @param added receives the content of each new schema
     */
    public RegistryState(long maxBytes, BiConsumer<StoredSchema, SchemaText> added) {
        this.maxBytes = maxBytes;
        this.added = added;
    }

    /** In the order of their names, including those whose versions are all soft-deleted. */
    public Stream<Subject> subjects() {
        List<Version> all = versions.all();
        return IntStream.range(0, all.size())
                .filter(i -> i == 0 || !all.get(i).subject().equals(all.get(i - 1).subject()))
                .mapToObj(i -> all.get(i).subject());
    }

    /** The oldest first. */
    public List<Version> versions(Subject subject, boolean withDeleted) {
        return versionsOf(subject).stream().filter(each -> withDeleted || !each.deleted()).toList();
    }

    /** Also if it is soft-deleted. */
    public Optional<Version> version(Subject subject, int number) {
        return versions
                .range(each ->
                        each.subject().equals(subject)
                                ? Integer.compare(each.number(), number)
                                : each.subject().compareTo(subject))
                .stream()
                .findFirst();
    }

    public Optional<Version> latest(Subject subject, boolean withDeleted) {
        List<Version> all = versionsOf(subject);
        for (int i = all.size() - 1; i >= 0; i--) {
            if (withDeleted || !all.get(i).deleted()) {
                return Optional.of(all.get(i));
            }
        }
        return Optional.empty();
    }

    private List<Version> versionsOf(Subject subject) {
        return versions.range(each -> each.subject().compareTo(subject));
    }

    /** In the order of their IDs. Lists of schemas are valid until the next change. */
    public List<StoredSchema> schemas(String context) {
        return byId.range(each -> each.context().compareTo(context));
    }

    /** Usually one; more if another program gave the ID to several texts. */
    public List<StoredSchema> schemas(String context, int id) {
        return byId.range(each ->
                each.context().equals(context)
                        ? Integer.compare(each.id(), id)
                        : each.context().compareTo(context));
    }

    /** One for each ID that the schema has. The oldest is first, so that no later one hides it. */
    public List<StoredSchema> schemas(UUID guid) {
        List<StoredSchema> primary = byGuid.range(each -> each.guid().compareTo(guid));
        List<GuidAlias> aliases = byGuidAlias.range(each -> each.guid.compareTo(guid));
        return aliases.isEmpty()
                ? primary
                : Stream.concat(primary.stream(), aliases.stream().map(GuidAlias::schema))
                        .sorted(
                                Comparator.comparingLong(
                                        each -> each.versions().getFirst().offset()))
                        .toList();
    }

    public Stream<StoredSchema> schemas() {
        return byId.all().stream();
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

    /** The versions that a schema references directly, as far as they exist. */
    public List<Version> referencedBy(StoredSchema schema) {
        return schema.references().stream()
                .flatMap(each -> version(each.subject(), each.version()).stream())
                .toList();
    }

    /** The contexts that have a schema. */
    public Set<String> contexts() {
        return Collections.unmodifiableSet(contexts.keySet());
    }

    /** The contexts whose {@link #highestId}s together cover every ID; see {@link IdMarks}. */
    public Set<String> markedContexts() {
        return marks.contexts();
    }

    /** No schema of the context has had a higher ID, including hard-deleted ones. */
    public int highestId(String context) {
        return marks.highest(context);
    }

    /** Whether the topic has the schema, or a record that may have deleted it. */
    public boolean accountsFor(String context, int id) {
        return !schemas(context, id).isEmpty() || id <= marks.of(context).removed();
    }

    /** Whether a hard-deleted schema may have had the ID. */
    public boolean mayHaveDeleted(String context, int id) {
        return id <= Math.max(marks.of(context).removed(), marks.of(context).recorded());
    }

    /** A config or a mode, as a JSON object. */
    public Optional<String> setting(LogKey key) {
        return Optional.ofNullable(settings.get(key));
    }

    Stream<Bytes> otherSpellings(LogKey key) {
        return spellings.of(key);
    }

    /** What a new version adds to {@link #heapBytes}, apart from a new context. */
    public long growth(Subject subject, StoredSchema schema) {
        return Footprint.VERSION
                + (versionsOf(subject).isEmpty() ? Footprint.ofSubject(subject) : 0)
                + (schema.versions().isEmpty() ? schema.footprint() : 0);
    }

    /** What is still indexed of a version, its subject and its schema. */
    public long remainderOf(LogKey key, int id) {
        Subject subject = key.subject();
        return schemas(subject.context(), id).stream().mapToLong(StoredSchema::footprint).sum()
                + (versionsOf(subject).isEmpty() ? 0 : Footprint.ofSubject(subject))
                + (version(subject, key.version()).isEmpty() ? 0 : Footprint.VERSION);
    }

    public long heapBytes() {
        return footprint + marks.heapBytes();
    }

    /** Rises whenever something that was resolved before may resolve differently. */
    public long removals() {
        return removals;
    }

    public boolean isPartial() {
        return leftOut != null;
    }

    /** Whether versions of this indexed subject were left out. */
    public boolean lacksVersionsOf(Subject subject) {
        return leftOut != null && leftOut.subjects.contains(subject);
    }

    public boolean isReferencedByLeftOut(StoredSchema schema) {
        return leftOut != null && leftOut.referenced.contains(schema);
    }

    /** The error for a request that a partial index cannot decide. */
    public RegistryException partialError() {
        return new RegistryException(
                Code.STORE_FAILED,
                "the newest schemas are not loaded, because the registry's index has reached this broker's maximum of %d bytes: %s"
                        .formatted(maxBytes, MemoryKind.SCHEMAS.remedy()));
    }

    /**
     * If deletes have made room in a partial index, returns the offset from which the caller must
     * apply the records again. That offset rises with each call.
     */
    public OptionalLong resume() {
        if (leftOut == null || heapBytes() > maxBytes - maxBytes / 4) {
            return OptionalLong.empty();
        }
        resumedOffset = leftOut.offset;
        leftOut = null;
        return OptionalLong.of(resumedOffset);
    }

    /** Forgets everything, before the topic is read again from its start. */
    public void clear() {
        byId.all().forEach(StoredSchema::removeAll);
        List.of(versions, byId, byGuid, byGuidAlias).forEach(SortedList::clear);
        contexts.clear();
        marks.clear();
        settings.clear();
        spellings.clear();
        footprint = 0;
        leftOut = null;
        lastClearOffset = -1;
        removals++;
    }

    void putVersion(
            long offset, LogKey key, int id, Guids guids, SchemaText content, boolean deleted) {
        Subject subject = shared(key.subject());
        StoredSchema read = new StoredSchema(subject.context(), id, guids, content);
        StoredSchema schema =
                schemas(subject.context(), id).stream()
                        .filter(read::hasContentAndGuidOf)
                        .findFirst()
                        .orElse(read);
        Version version = new Version(offset, subject, key.version(), schema, deleted);
        Version before = version(subject, key.version()).orElse(null);
        if (before != null && before.schema().equals(schema)) {
            replace(before, version);
            return;
        }
        if (before != null) {
            release(before);
        }
        if (isPartial() || heapBytes() > maxBytes) {
            LeftOut lacking = leaveOut(offset);
            latest(subject, true).ifPresent(indexed -> lacking.subjects.add(indexed.subject()));
            referencedBy(schema).forEach(target -> lacking.referenced.add(target.schema()));
            return;
        }
        footprint += growth(subject, schema);
        if (contexts.putIfAbsent(subject.context(), subject.context()) == null) {
            footprint += Footprint.ofContext(subject.context());
        }
        versions.add(version);
        schema.add(version);
        if (schema.equals(read)) {
            byId.add(schema);
            byGuid.add(schema);
            guids.aliases().forEach(each -> byGuidAlias.add(new GuidAlias(each, schema)));
            added.accept(schema, content);
        }
    }

    /** An equal subject that reuses what the index already holds. */
    private Subject shared(Subject subject) {
        return latest(subject, true)
                .map(Version::subject)
                .orElseGet(() ->
                        new Subject(
                                contexts.getOrDefault(subject.context(), subject.context()),
                                subject.name()));
    }

    private LeftOut leaveOut(long offset) {
        if (leftOut == null) {
            leftOut = new LeftOut(offset, new HashSet<>(), new HashSet<>());
        }
        return leftOut;
    }

    private void replace(Version before, Version after) {
        versions.remove(before);
        versions.add(after);
        before.schema().remove(before);
        after.schema().add(after);
    }

    private void release(Version version) {
        StoredSchema schema = version.schema();
        removals++;
        versions.remove(version);
        schema.remove(version);
        footprint -= growth(version.subject(), schema);
        if (schema.versions().isEmpty()) {
            byId.remove(schema);
            byGuid.remove(schema);
            schema.guids()
                    .aliases()
                    .forEach(each -> byGuidAlias.remove(new GuidAlias(each, schema)));
            marks.raise(schema.context(), new IdMarks.Mark(0, schema.id(), 0));
        }
        if (schemas(schema.context()).isEmpty()) {
            contexts.remove(schema.context());
            footprint -= Footprint.ofContext(schema.context());
        }
    }

    void softDelete(Subject subject, int upToVersion) {
        versions(subject, false).stream()
                .filter(each -> each.number() <= upToVersion)
                .forEach(each ->
                        replace(
                                each,
                                new Version(
                                        each.offset(),
                                        each.subject(),
                                        each.number(),
                                        each.schema(),
                                        true)));
    }

    /** Of one subject, or of all in a context. */
    void removeSoftDeleted(long offset, Subject subject) {
        // When the record is applied again, older versions already show the later soft deletes.
        long fromOffset = offset <= lastClearOffset ? resumedOffset : 0;
        lastClearOffset = Math.max(lastClearOffset, offset);
        List<Version> covered =
                subject.isWholeContext()
                        ? versions.range(
                                each -> each.subject().context().compareTo(subject.context()))
                        : versionsOf(subject);
        covered.stream()
                .filter(each -> each.deleted() && each.offset() >= fromOffset)
                .toList()
                .forEach(each -> remove(LogKey.of(each.subject(), each.number())));
    }

    void remove(LogKey key) {
        version(key.subject(), key.version()).ifPresent(this::release);
        releaseSetting(key);
        footprint -= spellings.remove(key);
    }

    void putSetting(long offset, LogKey key, String json) {
        boolean small =
                json.length() <= SHORT_SETTING_CHARS
                        && (settings.containsKey(key) || key.subject().equals(Subject.GLOBAL));
        if (small || admitsDetail(offset)) {
            releaseSetting(key);
            settings.put(key, json);
            footprint += Footprint.ofSetting(key.subject(), json);
        }
    }

    private void releaseSetting(LogKey key) {
        String json = settings.remove(key);
        if (json != null) {
            footprint -= Footprint.ofSetting(key.subject(), json);
        }
    }

    void noteSpelling(long offset, LogKey key, Bytes spelling) {
        boolean exists =
                settings.containsKey(key) || version(key.subject(), key.version()).isPresent();
        if (exists && admitsDetail(offset)) {
            footprint +=
                    spellings.add(
                            new LogKey(key.type(), shared(key.subject()), key.version()), spelling);
        }
    }

    /** Settings and spellings get some more room, because deletes depend on them. */
    private boolean admitsDetail(long offset) {
        boolean fits = heapBytes() <= maxBytes + maxBytes / 8;
        if (!fits) {
            leaveOut(offset);
        }
        return fits;
    }

    void noteId(String context, int id) {
        marks.raise(context, new IdMarks.Mark(id, 0, 0));
    }

    void noteRecordedIds(String context, int highestId, int lostId) {
        noteId(context, highestId);
        marks.raise(context, new IdMarks.Mark(0, lostId, highestId));
    }
}
