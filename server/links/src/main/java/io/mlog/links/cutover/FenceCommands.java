package io.mlog.links.cutover;

import io.mlog.core.links.SourceConfigs;
import io.mlog.core.metadata.image.Link;
import io.mlog.core.metadata.image.LinkedTopic.Fence;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.links.source.SourceProperties;
import io.mlog.protocol.SwitchLink.Change;
import io.mlog.services.text.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes the parts of a topic's fence on Kafka, with the commands of Kafka's own tools. */
record FenceCommands(Link link, String topic) {
    private static final String CONFIG = TopicConfigs.MAX_MESSAGE_BYTES;

    /** Each change of the fence, with the command that undoes it. */
    List<Change> changes(Fence fence) {
        List<Change> changes = new ArrayList<>();
        if (fence.addsAcl()) {
            changes.add(
                    new Change(
                            "add an ACL that denies WRITE on topic %s to User:*".formatted(topic),
                            denial("--remove")));
        }
        if (fence.method().limitsSize()) {
            changes.add(
                    new Change(
                            "set %s=%s on topic %s"
                                    .formatted(CONFIG, SourceConfigs.FENCE_BYTES, topic),
                            limit(fence.previous())));
        }
        return changes;
    }

    /** {@code action} is {@code --add} or {@code --remove}. */
    String denial(String action) {
        return "kafka-acls.sh %s %s --deny-principal 'User:*' --operation Write --topic %s"
                .formatted(server(), action, topic);
    }

    /** Sets the topic's own size limit, or removes it. */
    String limit(Optional<String> bytes) {
        return "kafka-configs.sh %s --alter --topic %s %s"
                .formatted(
                        server(),
                        topic,
                        bytes.map(value -> "--add-config " + CONFIG + "=" + value)
                                .orElse("--delete-config " + CONFIG));
    }

    private String server() {
        String address = link.bootstrap().getFirst().toString();
        String protocol = link.properties().getOrDefault(SourceProperties.PROTOCOL, "PLAINTEXT");
        return "--bootstrap-server "
                + (address.matches("[\\w.:-]+") ? address : ShellWord.of(address))
                + (protocol.equals("PLAINTEXT") ? "" : " --command-config FILE");
    }
}
