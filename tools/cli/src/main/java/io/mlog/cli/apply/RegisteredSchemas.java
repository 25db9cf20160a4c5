package io.mlog.cli.apply;

import io.mlog.console.registry.NumberOrLatest;
import io.mlog.console.registry.Registry;
import io.mlog.console.registry.SubjectVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The versions in the registry that the caller may see, without deleted ones. */
final class RegisteredSchemas {
    private final Registry registry;
    private final Map<String, List<SchemaVersion>> subjects = new TreeMap<>();
    private final Set<String> withContracts = new HashSet<>();

    RegisteredSchemas(Registry registry) {
        this.registry = registry;
        registry.forEachVersion((version, hasContract) -> {
            subjects.computeIfAbsent(version.subject(), _ -> new ArrayList<>()).add(of(version));
            if (hasContract) {
                withContracts.add(version.subject());
            }
        });
    }

    Set<String> subjects() {
        return subjects.keySet();
    }

    /** The oldest version comes first. */
    List<SchemaVersion> versions(String subject) {
        return subjects.getOrDefault(subject, List.of());
    }

    boolean hasMetadataOrRules(String subject) {
        return withContracts.contains(subject);
    }

    /** A referenced version can be read even if its subject is not listed. */
    SchemaVersion version(String subject, int number) {
        return versions(subject).stream()
                .filter(each -> each.number() == number)
                .findFirst()
                .orElseGet(() -> of(registry.version(subject, NumberOrLatest.of(number))));
    }

    private SchemaVersion of(SubjectVersion stored) {
        return new SchemaVersion(
                stored.subject(),
                stored.version(),
                stored.schema(),
                reference ->
                        version(
                                SchemaVersion.targetOf(stored.subject(), reference),
                                reference.version()));
    }
}
