package io.mlog.cli.topic;

import io.mlog.admin.Inspector;
import io.mlog.cli.terminal.AdminCommand;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.ListTopics;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Lists all topics by name. */
@Command(
        name = "list",
        description = {
            "List the topics with their size, retention and health.",
            "SIZE is the size of the leaders' local logs. A size in RETENTION applies to each"
                    + " partition. RETENTION requires the DESCRIBE_CONFIGS permission.",
            "HEALTH is that of the worst partition: healthy, under-replicated, log-error,"
                    + " under-min-isr or offline. It is unknown if a leader does not report it."
                    + " 'mlog why topic NAME' explains the cause."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog topic list", "  mlog topic list --output json"})
final class ListTopicsCommand extends AdminCommand {
    private static final Duration BROKER_LIMIT = Duration.ofSeconds(3);

    @Override
    protected int run() {
        List<ListTopics.Topic> listed = admin().listTopics();
        Map<String, DescribeLoad.Topic> loads = listed.isEmpty() ? Map.of() : loads();
        List<ListedTopic> topics =
                listed.stream()
                        .map(topic ->
                                new ListedTopic(
                                        topic, Optional.ofNullable(loads.get(topic.name()))))
                        .toList();
        PrintWriter out = spec.commandLine().getOut();
        switch (output.format()) {
            case PLAIN -> out.print(ListedTopic.table(topics));
            case JSON -> topics.forEach(topic -> out.println(topic.json()));
        }
        out.flush();
        return 0;
    }

    /**
     * The names are still listed if only the bootstrap address is reachable, as through a tunnel.
     */
    private Map<String, DescribeLoad.Topic> loads() {
        Map<String, DescribeLoad.Topic> loads = new HashMap<>();
        try {
            new Inspector(admin())
                    .topics(requestTimeout().orElse(BROKER_LIMIT))
                    .forEach(topic -> loads.put(topic.name(), topic));
        } catch (MlogException e) {
            connect.connection()
                    .notices()
                    .accept("size, retention and health are not available: " + e.reason());
        }
        return loads;
    }
}
