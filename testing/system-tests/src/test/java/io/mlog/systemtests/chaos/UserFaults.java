package io.mlog.systemtests.chaos;

import io.mlog.admin.Inspector;
import io.mlog.model.FindingCause;
import io.mlog.systemtests.chaos.Ledger.Removal;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** The faults that depend on the user's topics, or change the user's clock. One thread. */
record UserFaults(Stage stage, UserJob user) {
    private static final Duration LONG_STOP = Duration.ofDays(3);

    /** Enough for several segments in each partition. */
    private static final int RECORDS_TO_LOSE = 120;

    void stopForDays(Step step, boolean killed) throws Exception {
        FaultyCluster cluster = stage.cluster();
        stage.begin(step, (killed ? "kill -9 of" : "SIGTERM to") + " all, and three days pass");
        if (killed) {
            cluster.kill9(cluster.nodes());
        } else {
            for (int node : cluster.nodes()) {
                cluster.stop(node);
            }
        }
        UserState state = user.state;
        state.clockOffset = state.clockOffset.plus(LONG_STOP);
        ClockFaults.advance(state.clusters, state.clockOffset);
        stage.hold(step);
        cluster.startAgain(cluster.nodes());
    }

    /** Other replicas prevent a loss. Without them, {@code mlog why} must name it. */
    void loseDirectory(Step step, Target target) {
        user.alone(() -> {
            FaultyCluster cluster = stage.cluster();
            UserState state = user.state;
            user.awaitReplicas();
            UserTopic topic = state.pick(state.live, _ -> true).orElseThrow();
            int node = stage.resolve(target);
            String partition = topic.name + "-0";
            stage.begin(step, "node-%d starts without %s".formatted(node, partition));
            cluster.stop(node);
            Path dataDir = cluster.node(node).dataDir();
            if (Files.exists(dataDir.resolve(partition))) {
                Folders.delete(dataDir.resolve(partition));
            }
            state.diskFaults.addAndGet(2);
            cluster.startAgain(List.of(node));
            cluster.awaitConverged();
            if (cluster.nodes().size() == 1 && isReportedAsLost(partition)) {
                stage.tell("mlog why names the loss");
                topic.ledgers.getFirst().all().forEach(sent -> sent.remove(Removal.POSSIBLE));
                Files.delete(dataDir.resolve("lost-records.txt"));
            }
            user.reads.verify(topic);
        });
    }

    private boolean isReportedAsLost(String partition) {
        return user
                .state
                .retry("mlog why", () -> new Inspector(user.state.mlog).survey())
                .findings()
                .stream()
                .anyMatch(finding ->
                        finding.cause().equals(FindingCause.RECORDS_LOST.name())
                                && finding.sentence().contains(partition));
    }

    /** Two replicas are intact, so everything must come back. */
    void loseKeptSegment(Step step, boolean first) {
        user.alone(() -> {
            UserTopic topic = user.createTopic();
            while (topic.ledgers.getFirst().required().size() < RECORDS_TO_LOSE) {
                user.writes.write(topic);
            }
            user.awaitReplicas();
            FaultyCluster cluster = stage.cluster();
            int leader =
                    stage.whoever(
                            "leads " + topic.name,
                            node -> cluster.view().leader(node, topic.name, 0));
            stage.begin(step, "node-%d loses a segment of %s".formatted(leader, topic));
            user.deletions.delete(topic);
            UUID id = new UUID(topic.id.mostSignificantBits(), topic.id.leastSignificantBits());
            Path kept = cluster.node(leader).dataDir().resolve(id + "-0.kept");
            List<Path> segments = user.state.retry("the kept files", () -> segments(kept));
            Files.delete(segments.get(first ? 0 : segments.size() / 2));
            user.deletions.undelete(topic);
        });
    }

    private static List<Path> segments(Path directory) throws IOException {
        List<Path> segments =
                Folders.files(directory).stream()
                        .filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
                        .sorted()
                        .toList();
        if (segments.isEmpty()) {
            throw new IOException(directory + " has no segments yet");
        }
        return segments;
    }
}
