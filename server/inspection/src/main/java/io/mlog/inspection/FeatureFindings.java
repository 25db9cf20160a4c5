package io.mlog.inspection;

import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.protocol.Finding;
import io.mlog.services.Caller;
import io.mlog.services.FindingReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the findings of features that one caller asked for and may see. Not thread-safe. */
final class FeatureFindings implements FindingReport {
    private final Caller caller;
    private final Optional<String> onlyTopic;
    private final String clusterId;
    private final String nodeId;
    private final boolean ofCluster;
    private final List<Finding> findings = new ArrayList<>();

    FeatureFindings(Caller caller, Optional<String> onlyTopic, String clusterId, String nodeId) {
        this.caller = caller;
        this.onlyTopic = onlyTopic;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.ofCluster =
                onlyTopic.isEmpty()
                        && caller.may(
                                Operation.DESCRIBE,
                                ResourceType.CLUSTER,
                                ResourceType.CLUSTER_NAME);
    }

    List<Finding> all() {
        return findings;
    }

    @Override
    public void cluster(Level level, String cause, String sentence) {
        if (ofCluster) {
            findings.add(new Finding(name(level), cause, "cluster", clusterId, 0, sentence));
        }
    }

    @Override
    public void broker(Level level, String cause, String sentence) {
        if (ofCluster) {
            findings.add(new Finding(name(level), cause, "broker", nodeId, 0, sentence));
        }
    }

    @Override
    public void topic(Level level, String cause, String topic, int partitions, String sentence) {
        if (onlyTopic.orElse(topic).equals(topic) && caller.sees(topic)) {
            findings.add(new Finding(name(level), cause, "topic", topic, partitions, sentence));
        }
    }

    @Override
    public void group(Level level, String cause, String group, String sentence) {
        if (onlyTopic.isEmpty() && caller.seesGroup(group)) {
            findings.add(new Finding(name(level), cause, "group", group, 0, sentence));
        }
    }

    @Override
    public void notChecked(String sentence) {
        cluster(Level.ADVICE, Finding.NOT_CHECKED, sentence);
    }

    private static String name(Level level) {
        return switch (level) {
            case PROBLEM -> Finding.PROBLEM;
            case WARNING -> Finding.WARNING;
            case ADVICE -> Finding.NOTE;
        };
    }
}
