package io.mlog.cli.topic;

import io.mlog.cli.terminal.AdminCommand;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.TopicName;
import io.mlog.protocol.CreateTopic;
import io.mlog.services.text.Unit;
import io.mlog.services.topics.KeyedTopics;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Creates topics. Each accepts records when the command ends, unless its logs take over 20 s. */
@Command(
        name = "create",
        description = "Create one or more topics.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog topic create orders payments",
            "  mlog topic create orders --partitions 6 --replication-factor 3 --if-not-exists",
            "  mlog topic create orders --config retention.ms=7d",
            "  mlog topic create accounts --partitions 3 --keyed"
        })
final class CreateTopicCommand extends AdminCommand {
    @Mixin private TopicsOption topics = new TopicsOption();

    @Option(
            names = {"-r", "--replication-factor", "--replicas"},
            paramLabel = "N",
            description =
                    "Number of replicas of each partition (default: the setting"
                            + " default-replication-factor, or the number of brokers if there are fewer).")
    private Optional<Integer> replicas = Optional.empty();

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "Number of partitions (default: the broker setting default-partitions).")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "NAME=VALUE",
            description = "Topic config, such as retention.ms=7d. Can be repeated.")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(
            names = "--keyed",
            description =
                    "Enable lookups by key, conditional appends and deduplication by ID for one"
                            + " hour. The topic keeps all records, uses LogAppendTime and cannot gain"
                            + " partitions. --config overrides these configs.")
    private boolean keyed;

    @Option(
            names = "--if-not-exists",
            description = "Succeed without changes if the topic already exists.")
    private boolean ifNotExists;

    @Override
    protected int run() {
        // An invalid name is often a misplaced argument, such as a second config.
        topics.names().forEach(TopicName::check);
        return topics.forEach(this::create);
    }

    private void create(String name) {
        Map<String, String> chosen = Unit.plain(configs);
        try {
            CreateTopic.Response created =
                    admin().createTopic(
                                    new CreateTopic.Request(
                                            name,
                                            number(replicas),
                                            number(partitions),
                                            keyed ? KeyedTopics.ofNewTopic(chosen) : chosen));
            output.tell(
                    TopicText.created(created),
                    "topic",
                    created.topic(),
                    "topicId",
                    created.topicId(),
                    "partitions",
                    created.partitions().stream().map(TopicJson::placement).toList());
            TieringWarning.print(admin(), name, configs, spec.commandLine().getErr());
        } catch (MlogException e) {
            if (!ifNotExists || e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                throw e;
            }
            output.tell("topic " + name + " already exists", "topic", name, "created", false);
        }
    }

    static OptionalInt number(Optional<Integer> value) {
        return value.map(OptionalInt::of).orElseGet(OptionalInt::empty);
    }
}
