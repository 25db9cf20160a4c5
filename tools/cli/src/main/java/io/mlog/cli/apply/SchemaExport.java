package io.mlog.cli.apply;

import io.mlog.console.registry.Registry;
import io.mlog.console.registry.Schema;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The schemas of an export. It has no IDs or version numbers, which differ between clusters. One
 * use.
 */
final class SchemaExport {
    private static final String DEFAULT_LEVEL = "BACKWARD";

    private final Registry registry;
    private final RegisteredSchemas registered;
    private final Prefixes prefixes;

    SchemaExport(Registry registry, Prefixes prefixes) {
        this.registry = registry;
        this.registered = new RegisteredSchemas(registry);
        this.prefixes = prefixes;
    }

    void addTo(Map<String, Object> document, Consumer<String> warnings) {
        String global =
                prefixes.coverCluster() ? registry.level(Optional.empty()).name() : DEFAULT_LEVEL;
        if (!global.equals(DEFAULT_LEVEL)) {
            document.put(Manifest.SCHEMA_COMPATIBILITY, global);
        }
        Map<String, Object> subjects = new TreeMap<>();
        for (String name : registered.subjects()) {
            if (prefixes.cover(name)) {
                subjects.put(name, subject(name, global));
                if (registered.hasMetadataOrRules(name)) {
                    warnings.accept(
                            "the metadata and rules of subject "
                                    + name
                                    + " are omitted, because they may hold secrets");
                }
            }
        }
        document.put(Manifest.SCHEMAS, subjects);
    }

    private Map<String, Object> subject(String name, String global) {
        Map<String, Object> subject = new LinkedHashMap<>();
        Registry.Level level = registry.level(Optional.of(name));
        if (level.own() || !level.name().equals(global)) {
            subject.put("compatibility", level.name());
        }
        List<SchemaVersion> earlier = new ArrayList<>();
        List<Object> versions = new ArrayList<>();
        for (SchemaVersion version : distinct(name).values()) {
            Map<String, Object> entry = new LinkedHashMap<>();
            Schema schema = version.schema();
            entry.put("type", schema.schemaType());
            if (version.incompatibility(earlier, level.name(), false).isPresent()) {
                entry.put("unchecked", true);
            }
            if (!schema.references().isEmpty()) {
                entry.put(
                        "references",
                        schema.references().stream().map(each -> reference(name, each)).toList());
            }
            entry.put("schema", schema.schema());
            versions.add(entry);
            earlier.add(version);
        }
        subject.put("versions", versions);
        return subject;
    }

    /** Versions that differ only in their metadata or rules count once. */
    private Map<Schema, SchemaVersion> distinct(String subject) {
        Map<Schema, SchemaVersion> versions = new LinkedHashMap<>();
        registered.versions(subject).forEach(each -> versions.putIfAbsent(each.schema(), each));
        return versions;
    }

    private Map<String, Object> reference(String referrer, Schema.Reference reference) {
        String target = SchemaVersion.targetOf(referrer, reference);
        SchemaVersion referenced = registered.version(target, reference.version());
        Map<String, Object> entry =
                new TreeMap<>(Map.of("name", reference.name(), "subject", reference.subject()));
        if (prefixes.cover(target) && registered.subjects().contains(target)) {
            entry.put(
                    "version",
                    List.copyOf(distinct(target).keySet()).indexOf(referenced.schema()) + 1);
        } else {
            entry.put("version", reference.version());
            entry.put("fingerprint", referenced.fingerprint());
        }
        return entry;
    }
}
