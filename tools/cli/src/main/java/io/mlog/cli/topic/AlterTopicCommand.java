package io.mlog.cli.topic;

import io.mlog.cli.apply.LossCheck;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.protocol.AlterTopic;
import io.mlog.protocol.DescribeTopic;
import io.mlog.services.text.Unit;
import io.mlog.services.topics.KeyedTopics;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Changes a topic's configuration or raises its number of partitions. */
@Command(
        name = "alter",
        description = "Change a topic's configs, or add partitions.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog topic alter orders --config retention.ms=7d",
            "  mlog topic alter orders --partitions 12",
            "  # Reset a config to its default:",
            "  mlog topic alter orders --config retention.ms="
        })
final class AlterTopicCommand extends ConfirmedCommand {
    @Mixin private TopicOption topic = new TopicOption();

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "New total number of partitions. The number can only be increased.")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "NAME=VALUE",
            description =
                    "Topic config to set. An empty value resets it to the default. Can be"
                            + " repeated.")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(
            names = "--keyed",
            description =
                    "Enable lookups by key, conditional appends and deduplication by ID for one"
                            + " hour. The topic then uses LogAppendTime and cannot gain partitions. Its"
                            + " retention and compaction stay. --config overrides these configs.")
    private boolean keyed;

    @Override
    protected int run() {
        String name = topic.name();
        if (partitions.isEmpty() && configs.isEmpty() && !keyed) {
            throw new ParameterException(
                    spec.commandLine(), "nothing to alter: give --config or --partitions");
        }
        Map<String, Optional<String>> changes = new LinkedHashMap<>();
        Map<String, String> chosen = Unit.plain(configs);
        (keyed ? KeyedTopics.ofExistingTopic(presentConfigs(name), chosen) : chosen)
                .forEach((config, value) ->
                        changes.put(config, Optional.of(value).filter(text -> !text.isEmpty())));
        AlterTopic.Request request =
                new AlterTopic.Request(name, CreateTopicCommand.number(partitions), changes);
        confirmation.about().topic(admin(), name);
        if (!warnAndConfirm(new LossCheck(admin()).of(request))) {
            return 1;
        }
        AlterTopic.Response altered = admin().alterTopic(request);
        output.tell(
                TopicText.altered(altered),
                "topic",
                altered.topic(),
                "partitions",
                altered.partitions(),
                "configs",
                new TreeMap<>(altered.configs()));
        TieringWarning.print(admin(), name, configs, spec.commandLine().getErr());
        if (keyed && KeyedTopics.expiresValues(presentConfigs(name))) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "warning: a key of %s becomes absent when retention deletes its last record; to keep every key, set retention.ms=-1 and retention.bytes=-1"
                                    .formatted(name));
        }
        return 0;
    }

    private Map<String, String> presentConfigs(String name) {
        DescribeTopic.Response described = admin().describeTopic(name);
        Map<String, String> present = new HashMap<>();
        described
                .configs()
                .forEach(each -> each.value().ifPresent(value -> present.put(each.name(), value)));
        // ACLs can hide the configs, but not the partitioner.
        present.put(TopicConfigs.KEY_PARTITIONER, described.partitioner().configValue());
        return present;
    }
}
