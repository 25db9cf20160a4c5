package io.mlog.broker.disk;

import io.mlog.model.FindingCause;
import io.mlog.services.cluster.FindingReport;
import io.mlog.storage.DataDirectory;
import io.mlog.storage.file.FileStore;
import io.mlog.storage.file.StoreFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the losses that a start has found in a text file, and reports them until an operator
 * deletes that file. The next checkpoint overwrites the evidence, so another restart would
 * otherwise hide a loss. One thread calls {@link #step}; any thread may call {@link #report}.
 */
final class LossNotes {
    private static final Logger LOG = LoggerFactory.getLogger(LossNotes.class);
    private static final String FILE = "lost-records.txt";
    private static final int MAX_LINE_BYTES = 512;

    private final FileStore files;
    private final Path file;
    private final String nodeId;

    /** Empty if there is no file. */
    private volatile String firstLoss = "";

    /** Reads the file. Only a start writes it, so later steps only notice its deletion. */
    LossNotes(DataDirectory directory, String nodeId) {
        this.files = directory.files();
        this.file = directory.root().resolve(FILE);
        this.nodeId = nodeId;
        if (files.exists(file)) {
            firstLoss = readFirstLine();
        }
    }

    /** Adds a line for each loss, durably. A failure does not prevent the start. */
    static void append(DataDirectory directory, long nowMs, List<String> losses) {
        if (losses.isEmpty()) {
            return;
        }
        FileStore files = directory.files();
        Path path = directory.root().resolve(FILE);
        String lines =
                losses.stream()
                        .map(loss -> "at " + Instant.ofEpochMilli(nowMs) + ", " + loss + "\n")
                        .collect(Collectors.joining());
        try (StoreFile file =
                files.open(
                        path, files.exists(path) ? FileStore.Open.WRITE : FileStore.Open.CREATE)) {
            file.write(StandardCharsets.UTF_8.encode(lines), file.size());
            file.force();
            files.syncDirectory(directory.root());
        } catch (IOException failure) {
            LOG.error("cannot record the loss of records in {}: {}", path, failure.toString());
        }
    }

    /** Notices an operator's acknowledgement. Blocks on the disk. */
    void step() {
        if (!firstLoss.isEmpty() && !files.exists(file)) {
            firstLoss = "";
        }
    }

    void report(FindingReport report) {
        String loss = firstLoss;
        if (!loss.isEmpty()) {
            report.broker(
                    FindingReport.Level.WARNING,
                    FindingCause.RECORDS_LOST,
                    "%s may have lost acknowledged records: %s. The file %s lists every loss. Check the disk, and produce the missing records again. To acknowledge the loss, run on that machine: rm %s."
                            .formatted(nodeId, loss, FILE, SetAsideData.quoted(file)));
        }
    }

    private String readFirstLine() {
        try {
            return StandardCharsets.UTF_8
                    .decode(files.readFirst(file, MAX_LINE_BYTES))
                    .toString()
                    .strip()
                    .lines()
                    .findFirst()
                    .orElse("see the broker's log");
        } catch (IOException failure) {
            return failure.toString();
        }
    }
}
