package io.mlog.cli.image;

import io.mlog.config.Setting;
import io.mlog.config.SettingValues;
import io.mlog.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of a container, and the translation of its variables. */
record Container(Path root) {
    private static final String IMAGE =
            "MLOG_KAFKA_VARIABLES=true MLOG_BIND_ADDR=0.0.0.0:9092 MLOG_RPC_PORT=9094 MLOG_DATA_DIR=/var/lib/mlog ";

    private static final Map<String, String> ABBREVIATIONS =
            Map.of(
                    "PLAIN", "KAFKA_LISTENERS=PLAINTEXT://:9092",
                    "SASL", "KAFKA_LISTENERS=SASL_PLAINTEXT://:9092",
                    "THREE",
                            "KAFKA_NODE_ID=2 KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093,2@b:9093,3@c:9093",
                    "OPEN_ACLS",
                            "KAFKA_AUTHORIZER_CLASS_NAME=kafka.security.authorizer.AclAuthorizer KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND=true");

    /** Spaces separate the variables, and {@code ~} stands for the root. */
    KafkaTranslation.Result translate(String variables, String... flags) {
        Map<String, String> environment = new HashMap<>();
        Stream.of((IMAGE + variables).split(" "))
                .flatMap(word -> Stream.of(ABBREVIATIONS.getOrDefault(word, word).split(" ")))
                .map(variable -> variable.replace("~", root.toString()).split("=", 2))
                .forEach(parts -> environment.put(parts[0], parts[1]));
        return KafkaTranslation.read(List.of(flags), environment, root);
    }

    /** The value that the setting has in a new cluster. */
    String setting(String variables, String name) {
        Setting<?> setting = Settings.named(name).orElseThrow();
        SettingValues values = translate(variables).config().settings();
        return values.textOf(setting).orElse("unset");
    }

    /** Each volume is a path, optionally followed by {@code :ro}. */
    void mount(String... volumes) throws IOException {
        write(
                "proc/self/mountinfo",
                Stream.concat(Stream.of("/", "/var/lib/mlog"), Stream.of(volumes))
                        .map(each -> each.contains(":") ? each.replace(':', ' ') : each + " rw")
                        .map("7 6 8:1 /source %s,relatime - ext4 /dev/sda1 rw"::formatted)
                        .collect(Collectors.joining("\n")));
    }

    Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }
}
