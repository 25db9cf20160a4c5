package io.mlog.broker.disk;

import io.mlog.broker.undelete.SetAsideTopics;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.model.FindingCause;
import io.mlog.model.Plural;
import io.mlog.services.cluster.FindingReport;
import io.mlog.services.text.ShellWord;
import io.mlog.storage.file.FileStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the data that the broker has kept but does not serve: unknown partitions, overruled
 * metadata, corrupt journals and truncated records. One thread calls {@link #step}; any thread may
 * call {@link #report}.
 */
final class SetAsideData {
    /** The start of the name under which the metadata log keeps an overruled history. */
    static final String OVERRULED = "raft.overruled.";

    private static final Pattern SET_ASIDE =
            Pattern.compile(
                    Pattern.quote(OVERRULED)
                            + "\\d+_\\d+|.*\\.unknown\\.\\d+|journal\\.corrupt\\.\\d+|\\d{20}-cut-\\d+\\.log|producers-\\d+\\.snapshot\\.corrupt");
    private static final Pattern PARTITION = Pattern.compile(".*-\\d+");
    private static final int DIRECTORIES_PER_STEP = 500;
    private static final int STEPS_BETWEEN_SCANS = 300;
    private static final int MAX_NAMED = 10;

    /** Leaves room for a suffix in a topic name. */
    private static final int MAX_STEM_CHARS = 230;

    private final FileStore files;
    private final Path root;
    private final String nodeId;
    private final SetAsideTopics topics;
    private final Supplier<MetadataImage> metadata;
    private final Deque<Path> unlisted = new ArrayDeque<>();
    private final Set<Path> found = new ConcurrentSkipListSet<>();
    private int stepsUntilScan;
    private String scanFailure = "";
    private volatile String whyIncomplete = "the first scan is still running";
    private volatile List<String> undeletions = List.of();

    SetAsideData(
            FileStore files,
            Path root,
            String nodeId,
            SetAsideTopics topics,
            Supplier<MetadataImage> metadata) {
        this.topics = topics;
        this.metadata = metadata;
        this.files = files;
        this.root = root;
        this.nodeId = nodeId;
    }

    /** Forgets what an operator has removed, and continues the scan. Blocks on the disk. */
    void step() {
        found.removeIf(path -> !files.exists(path));
        if (unlisted.isEmpty() && --stepsUntilScan < 0) {
            stepsUntilScan = STEPS_BETWEEN_SCANS;
            scanFailure = "";
            unlisted.add(root);
        }
        for (int i = 0; i < DIRECTORIES_PER_STEP && !unlisted.isEmpty(); i++) {
            list(unlisted.remove());
        }
        undeletions = undeletions();
        if (unlisted.isEmpty()) {
            whyIncomplete = scanFailure;
        }
    }

    /** The commands that bring back the first locations, under names that are free. */
    private List<String> undeletions() {
        MetadataImage image = metadata.get();
        if (found.isEmpty()) {
            return List.of();
        }
        Set<SetAsideTopics.Entry> entries = new LinkedHashSet<>();
        try {
            for (Path path : found.stream().limit(MAX_NAMED).toList()) {
                entries.addAll(topics.entriesIn(root.resolve(root.relativize(path).getName(0))));
            }
        } catch (IOException failure) {
            scanFailure = failure.toString();
        }
        Set<String> taken = new HashSet<>();
        List<String> commands = new ArrayList<>();
        for (SetAsideTopics.Entry entry : entries) {
            String stem = entry.topic().replaceFirst("^_+", "");
            stem = stem.substring(0, Math.min(stem.length(), MAX_STEM_CHARS)) + "-undeleted";
            String name = stem;
            for (int n = 2; image.topic(name).isPresent() || !taken.add(name); n++) {
                name = stem + "-" + n;
            }
            commands.add(
                    "mlog topic undelete %s --id=%s --as %s"
                            .formatted(entry.topic(), entry.id(), name));
        }
        return List.copyOf(commands);
    }

    void report(FindingReport report) {
        String reason = whyIncomplete;
        if (!reason.isEmpty()) {
            report.notChecked(
                    "The data directory of %s was not fully checked for unused data: %s."
                            .formatted(nodeId, reason));
        }
        List<Path> paths = List.copyOf(found);
        List<String> commands = undeletions;
        if (!paths.isEmpty()) {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.DATA_SET_ASIDE,
                    "%s keeps data that it does not serve in %s. It may be the only copy of some records, which mlog dump can read. %sTo keep %s outside the broker and end this finding, run on that machine: mv -n %s \"$(mktemp -d %s)\"."
                            .formatted(
                                    nodeId,
                                    Plural.of(paths.size(), "location"),
                                    commands.isEmpty()
                                            ? ""
                                            : "To bring records back as a new topic, run "
                                                    + String.join("; ", commands)
                                                    + ". ",
                                    paths.size() > MAX_NAMED ? "the first " + MAX_NAMED : "it",
                                    paths.stream()
                                            .limit(MAX_NAMED)
                                            .map(SetAsideData::quoted)
                                            .collect(Collectors.joining(" ")),
                                    quoted(root.resolve("kept.XXXXXX"))));
        }
    }

    private void list(Path directory) {
        try {
            if (directory.equals(root)) {
                found.addAll(topics.orphanDirectories());
            }
            for (Path path :
                    files.isDirectory(directory) ? files.list(directory) : List.<Path>of()) {
                String name = String.valueOf(path.getFileName());
                if (SET_ASIDE.matcher(name).matches()) {
                    found.add(path);
                } else if (directory.equals(root) && PARTITION.matcher(name).matches()) {
                    unlisted.add(path);
                }
            }
        } catch (NoSuchFileException _) {
            // The partition was deleted during the scan.
        } catch (IOException failure) {
            scanFailure = failure.toString();
        }
    }

    static String quoted(Path path) {
        return ShellWord.of(path.toAbsolutePath().toString());
    }
}
