package io.mlog.cli.why;

import io.mlog.admin.Examination;
import io.mlog.admin.Inspector;
import io.mlog.admin.SplitKeys;
import io.mlog.admin.Survey;
import io.mlog.cli.terminal.AdminCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Explains the present state of a topic, a partition or a group in sentences. */
@Command(
        name = "why",
        description = {
            "Diagnose the cluster, a topic, a partition or a group.",
            "The output covers leaders, the ISR, anything that blocks consumers,"
                    + " rejected requests, and the group members that joined or left. For a share"
                    + " group, it names the records that keep failing and the members that hold them."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog why cluster",
            "  mlog why topic orders",
            "  mlog why partition orders-0",
            "  mlog why group billing"
        })
public final class WhyCommand extends AdminCommand {
    @Parameters(
            index = "0",
            paramLabel = "cluster|topic|partition|group",
            description = "Type of the object to diagnose.")
    private Kind kind = Kind.TOPIC;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "Name of the topic or group, or TOPIC-NUMBER for a partition.")
    private String name = "";

    /** The things that can be explained. */
    enum Kind {
        CLUSTER,
        TOPIC,
        PARTITION,
        GROUP
    }

    @Override
    protected int run() {
        if (name.isEmpty() != (kind == Kind.CLUSTER)) {
            throw new ParameterException(
                    spec.commandLine(),
                    name.isEmpty()
                            ? "the %s name is missing: give it as the next argument"
                                    .formatted(kind.name().toLowerCase(Locale.ROOT))
                            : "'cluster' takes no name: remove '%s'".formatted(name));
        }
        List<Diagnosis> diagnoses = new ArrayList<>(diagnoses(new Inspector(admin())));
        List<Diagnosis> splitKeys = splitKeys();
        diagnoses.addAll(splitKeys);
        List<Finding> findings = Diagnosis.findings(diagnoses);
        List<String> sentences =
                switch (kind) {
                    case CLUSTER -> clusterSentences(findings);
                    case TOPIC ->
                            Stream.concat(
                                            new Inspector(admin()).whyTopic(name).stream(),
                                            splitKeys.stream()
                                                    .map(each -> each.finding().sentence()))
                                    .toList();
                    case PARTITION -> new Inspector(admin()).whyPartition(partition());
                    case GROUP -> new Inspector(admin()).whyGroup(name);
                };
        List<String> lines = Runbook.installed().annotate(sentences, findings);
        output.tell(
                String.join(System.lineSeparator(), lines.stream().map(Printable::of).toList()),
                "about",
                kind.name().toLowerCase(Locale.ROOT),
                "name",
                name,
                "sentences",
                sentences,
                "findings",
                FindingJson.withRemedies(diagnoses));
        return 0;
    }

    /** This check reads records, so the console, which refreshes its findings, does not run it. */
    private List<Diagnosis> splitKeys() {
        return switch (kind) {
            case CLUSTER -> new SplitKeys(admin()).ofCluster();
            case TOPIC -> new SplitKeys(admin()).ofTopic(name);
            case PARTITION, GROUP -> List.of();
        };
    }

    static List<String> clusterSentences(List<Finding> findings) {
        List<String> sentences = new ArrayList<>();
        if (findings.stream().anyMatch(each -> each.cause().equals(Finding.NOT_CHECKED))) {
            sentences.add("Not everything could be checked.");
        } else if (findings.stream().allMatch(each -> each.level().equals(Finding.NOTE))) {
            sentences.add(
                    findings.stream().anyMatch(Survey::isOfFailedJobs)
                            ? "The cluster is healthy, but some jobs have failed."
                            : "No problems found.");
        }
        findings.forEach(each -> sentences.add(each.sentence()));
        return sentences;
    }

    private TopicPartition partition() {
        int dash = name.lastIndexOf('-');
        String number = name.substring(dash + 1);
        if (dash < 1 || !number.matches("[0-9]{1,9}")) {
            throw new ParameterException(
                    spec.commandLine(),
                    "'%s' is not a partition name: use TOPIC-NUMBER, such as orders-0"
                            .formatted(name));
        }
        return new TopicPartition(name.substring(0, dash), Integer.parseInt(number));
    }

    private List<Diagnosis> diagnoses(Inspector inspector) {
        try {
            return switch (kind) {
                case CLUSTER -> {
                    Examination all = inspector.examine(_ -> true);
                    yield all.diagnoses(
                            Stream.concat(
                                            all.survey().findings().stream(),
                                            all.survey().notes().stream())
                                    .toList());
                }
                case TOPIC -> inspector.diagnoses(name);
                case PARTITION -> inspector.diagnoses(partition());
                case GROUP -> inspector.diagnoses(inspector.lag(name));
            };
        } catch (MlogException e) {
            if (kind == Kind.TOPIC && e.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
                // Only this error says how a deleted topic comes back.
                throw e;
            }
            // Text needs the findings only to refer to the runbook.
            if (kind != Kind.CLUSTER && !output.isJson()) {
                return List.of();
            }
            throw e;
        }
    }
}
