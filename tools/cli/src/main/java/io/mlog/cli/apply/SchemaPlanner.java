package io.mlog.cli.apply;

import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.formats.ParsedSchema;
import io.mlog.model.Operation;
import io.mlog.model.Plural;
import io.mlog.protocol.AlterResources.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Plans compatibility levels, new versions after the versions that they reference, and soft
 * deletes. One use.
 */
final class SchemaPlanner {
    /** Bounds the recursion through references. */
    private static final int MAX_DEPTH = 200;

    private final Manifest file;
    private final Plan plan;
    private final Registry registry;
    private final RegisteredSchemas registered;
    private final Map<String, History> histories = new HashMap<>();

    /** The subjects whose next version is waiting for its references. */
    private final Set<String> resolving = new HashSet<>();

    /**
     * A subject of the file.
     *
     * @param level the compatibility level after the changes
     * @param listed the file's versions, as far as they are planned
     * @param all the registered versions, followed by the new ones
     * @param identities what distinguishes the new versions
     */
    private record History(
            Manifest.Subject wanted,
            String level,
            List<SchemaVersion> listed,
            List<SchemaVersion> all,
            Set<Identity> identities) {}

    private record Identity(String text, List<Schema.Reference> references) {}

    SchemaPlanner(Manifest file, Plan plan, Registry registry) {
        this.file = file;
        this.plan = plan;
        this.registry = registry;
        this.registered = new RegisteredSchemas(registry);
    }

    void plan() {
        String present = registry.level(Optional.empty()).name();
        String global = file.schemaCompatibility().orElse(present);
        if (!global.equals(present)) {
            add(
                    Plan.Stage.SCHEMAS,
                    "",
                    Operation.ALTER_CONFIGS,
                    file.lineOf(Manifest.SCHEMA_COMPATIBILITY),
                    '~',
                    List.of("~ compatibility: " + present + " -> " + global),
                    () -> registry.setLevel(Optional.empty(), global));
        }
        file.subjects()
                .forEach((subject, wanted) ->
                        plan.problems()
                                .check(
                                        wanted.line(),
                                        () ->
                                                histories.put(
                                                        subject,
                                                        new History(
                                                                wanted,
                                                                planLevel(subject, wanted, global),
                                                                new ArrayList<>(),
                                                                new ArrayList<>(
                                                                        registered.versions(
                                                                                subject)),
                                                                new HashSet<>()))));
        for (String subject : file.subjects().keySet()) {
            History history = histories.get(subject);
            if (history != null) {
                plan.problems()
                        .check(
                                history.wanted.line(),
                                () -> {
                                    if (!planUpTo(
                                                    subject,
                                                    history,
                                                    history.wanted.versions().size())
                                            .equals(history.all.getLast())) {
                                        plan.note(
                                                "the latest version of subject %s remains version %d, which is not the last one in the file"
                                                        .formatted(
                                                                subject,
                                                                history.all.getLast().number()));
                                    }
                                });
            }
        }
        if (file.declares(Manifest.SCHEMAS)) {
            planDeletions();
        }
    }

    /** Returns the level that applies after the changes. */
    private String planLevel(String subject, Manifest.Subject wanted, String global) {
        Optional<String> name = Optional.of(subject);
        Registry.Level present = registry.level(name);
        String level = under(global, present);
        if (wanted.compatibility().isPresent()) {
            String own = wanted.compatibility().get();
            if (!own.equals(level) || (!present.own() && registered.versions(subject).isEmpty())) {
                add(
                        Plan.Stage.SCHEMAS,
                        subject,
                        Operation.ALTER_CONFIGS,
                        wanted.line(),
                        '~',
                        List.of(
                                present.own()
                                        ? "~ compatibility: " + level + " -> " + own
                                        : "+ compatibility: " + own),
                        () -> registry.setLevel(name, own));
            }
            return own;
        }
        if (present.own() && plan.removes(file.prefixes(Manifest.SCHEMAS).cover(subject))) {
            add(
                    Plan.Stage.SCHEMAS,
                    subject,
                    Operation.ALTER_CONFIGS,
                    wanted.line(),
                    '~',
                    List.of("- compatibility: " + level),
                    () -> registry.resetOnlyLevel(subject));
            String context = SchemaVersion.contextOf(subject);
            return context.isEmpty() ? global : under(global, registry.level(Optional.of(context)));
        }
        return level;
    }

    private static String under(String global, Registry.Level present) {
        return present.source().equals("global") ? global : present.name();
    }

    /** Plans the subject's first versions, and returns the last of them. */
    private SchemaVersion planUpTo(String subject, History history, int count) {
        while (history.listed.size() < count) {
            Manifest.Version next = history.wanted.versions().get(history.listed.size());
            if (resolving.size() >= MAX_DEPTH || !resolving.add(subject)) {
                throw new Problems.Invalid(
                        next.line(),
                        "the references of subject %s form a cycle, or a chain of more than %d subjects"
                                .formatted(subject, MAX_DEPTH));
            }
            try {
                history.listed.add(planVersion(subject, history, next));
            } catch (InvalidSchemaException e) {
                throw new Problems.Invalid(
                        next.line(),
                        "subject %s: invalid schema: %s".formatted(subject, e.getMessage()));
            } finally {
                resolving.remove(subject);
            }
        }
        return history.listed.get(count - 1);
    }

    private SchemaVersion planVersion(String subject, History history, Manifest.Version wanted) {
        SchemaVersion version =
                new SchemaVersion(
                        subject,
                        0,
                        wanted.schema(),
                        reference ->
                                Optional.ofNullable(wanted.fingerprints().get(reference.name()))
                                        .map(fingerprint ->
                                                withFingerprint(
                                                        subject,
                                                        reference,
                                                        fingerprint,
                                                        wanted.line()))
                                        .orElseGet(
                                                () -> target(subject, reference, wanted.line())));
        Optional<SchemaVersion> existing = find(subject, version);
        if (existing.isPresent()) {
            if (!history.identities.isEmpty()) {
                throw new Problems.Invalid(
                        wanted.line(),
                        "this is version %d of subject %s, but a new version precedes it: add new versions at the end"
                                .formatted(existing.get().number(), subject));
            }
            return existing.get();
        }
        ParsedSchema parsed = version.parse();
        Identity identity = new Identity(parsed.identity(), wanted.schema().references());
        if (history.identities.contains(identity)) {
            throw new Problems.Invalid(
                    wanted.line(), "subject " + subject + " lists this schema twice");
        }
        Optional<String> conflict =
                version.incompatibility(
                        history.all,
                        history.level,
                        !history.all.isEmpty() && registry.isLenient(subject));
        if (conflict.isPresent() && !wanted.unchecked()) {
            throw new Problems.Invalid(
                    wanted.line(),
                    "the schema is incompatible with subject %s at level %s. %s"
                            .formatted(subject, history.level, conflict.get()));
        }

        List<String> details =
                new ArrayList<>(
                        List.of(
                                "+ "
                                        + wanted.schema().schemaType()
                                        + " version"
                                        + (conflict.isPresent() ? ", which is incompatible" : "")));
        if (!history.all.isEmpty() && history.all.getLast().number() > 0) {
            new Schema(wanted.schema().schemaType(), wanted.schema().references(), parsed.pretty())
                    .changesSince(history.all.getLast().schema())
                    .forEach(hunk -> hunk.lines().forEach(line -> details.add("  " + line)));
        }
        if (conflict.isPresent()) {
            require(subject, Operation.ALTER_CONFIGS, wanted.line());
        }
        add(
                Plan.Stage.SCHEMAS,
                subject,
                Operation.WRITE,
                wanted.line(),
                history.all.isEmpty() ? '+' : '~',
                details,
                conflict.isPresent()
                        ? () -> registerUnchecked(subject, version)
                        : () -> version.register(registry));
        history.identities.add(identity);
        history.all.add(version);
        return version;
    }

    /**
     * Version numbers differ between clusters, so only the content identifies a version of another
     * file.
     */
    private SchemaVersion withFingerprint(
            String referrer, Schema.Reference reference, String fingerprint, int line) {
        String subject = SchemaVersion.targetOf(referrer, reference);
        History history = histories.get(subject);
        for (int count = 1; history != null && count <= history.wanted.versions().size(); count++) {
            SchemaVersion listed = planUpTo(subject, history, count);
            if (listed.fingerprint().equals(fingerprint)) {
                return listed;
            }
        }
        return registered.versions(subject).stream()
                .filter(each -> each.fingerprint().equals(fingerprint))
                .findFirst()
                .orElseThrow(() ->
                        new Problems.Invalid(
                                line,
                                "subject %s has no version with the fingerprint of the reference '%s': apply the file of that subject first. To refer to its version %d anyway, remove the fingerprint"
                                        .formatted(
                                                subject, reference.name(), reference.version())));
    }

    private SchemaVersion target(String referrer, Schema.Reference reference, int line) {
        String subject = SchemaVersion.targetOf(referrer, reference);
        History history = histories.get(subject);
        if (history == null) {
            return registered.version(subject, reference.version());
        }
        int listed = history.wanted.versions().size();
        if (reference.version() > listed) {
            throw new Problems.Invalid(
                    line,
                    "the reference '%s' names version %d of subject %s, but the file lists %s: give the position in that list"
                            .formatted(
                                    reference.name(),
                                    reference.version(),
                                    subject,
                                    Plural.of(listed, "version")));
        }
        return planUpTo(subject, history, reference.version());
    }

    private Optional<SchemaVersion> find(String subject, SchemaVersion version) {
        if (version.targets().stream().anyMatch(each -> each.number() == 0)
                || registered.versions(subject).isEmpty()) {
            return Optional.empty();
        }
        Schema schema = version.resolved();
        return registered.versions(subject).reversed().stream()
                .filter(each -> each.schema().equals(schema))
                .findFirst()
                .or(() -> {
                    // Parsing first gives a syntax error the line of its version.
                    version.parse();
                    return registry.find(subject, schema, false)
                            .map(found -> registered.version(subject, found.version()));
                });
    }

    private void registerUnchecked(String subject, SchemaVersion version) {
        Optional<String> name = Optional.of(subject);
        Registry.Level level = registry.level(name);
        registry.setLevel(name, "NONE");
        try {
            version.register(registry);
        } finally {
            if (level.own()) {
                registry.setLevel(name, level.name());
            } else {
                registry.resetOnlyLevel(subject);
            }
        }
    }

    /** The registry deletes a subject only after the subjects that reference it. */
    private void planDeletions() {
        int line = file.lineOf(Manifest.SCHEMAS);
        Map<String, List<SchemaVersion>> live = new TreeMap<>();
        Set<String> pending = new TreeSet<>();
        for (String subject : registered.subjects()) {
            live.put(subject, registered.versions(subject));
            if (!file.subjects().containsKey(subject)
                    && plan.removes(file.prefixes(Manifest.SCHEMAS).cover(subject))) {
                pending.add(subject);
            }
        }
        histories.forEach((subject, history) -> live.put(subject, history.all));
        while (!pending.isEmpty()) {
            Map<String, String> referrers = new HashMap<>();
            live.forEach((subject, versions) ->
                    versions.stream()
                            .flatMap(SchemaVersion::referencedSubjects)
                            .filter(target -> !target.equals(subject))
                            .forEach(target -> referrers.put(target, subject)));
            List<String> free =
                    pending.stream().filter(subject -> !referrers.containsKey(subject)).toList();
            if (free.isEmpty()) {
                pending.forEach(subject ->
                        plan.problems()
                                .add(
                                        line,
                                        "subject %s cannot be pruned, because subject %s references it: add it to the file"
                                                .formatted(subject, referrers.get(subject))));
                return;
            }
            for (String subject : free) {
                add(
                        Plan.Stage.DELETIONS,
                        subject,
                        Operation.DELETE,
                        line,
                        '-',
                        List.of(
                                "- "
                                        + Plural.of(registered.versions(subject).size(), "version")
                                        + " (soft delete)"),
                        () -> registry.delete(subject, false));
                pending.remove(subject);
                live.remove(subject);
            }
        }
    }

    /** The empty subject stands for the whole registry. */
    private void add(
            Plan.Stage stage,
            String subject,
            Operation needed,
            int line,
            char sign,
            List<String> details,
            Runnable action) {
        String mode = registry.mode(Optional.of(subject).filter(name -> !name.isEmpty()));
        if (!mode.equals("READWRITE")) {
            throw new Problems.Invalid(
                    line,
                    "%s is in mode %s: set the mode READWRITE first"
                            .formatted(title(subject), mode));
        }
        require(subject, needed, line);
        plan.add(stage, new Plan.Entry(line, sign, title(subject), details, List.of()), action);
    }

    private void require(String subject, Operation operation, int line) {
        String topic =
                subject.substring(SchemaVersion.contextOf(subject).length())
                        .replaceFirst("(?<=.)-(key|value)$", "");
        plan.check(line, title(subject), Change.require(operation, topic));
    }

    private static String title(String subject) {
        return subject.isEmpty() ? "schema registry" : "subject " + subject;
    }
}
