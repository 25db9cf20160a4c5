package io.mlog.systemtests.harness;

import java.io.IOException;
import java.io.PrintStream;

/**
 * Formats a Kafka broker's storage and runs the broker in the same JVM, which saves a JVM start.
 * The broker's classes are on the class path only in that process.
 */
final class KafkaMain {
    private KafkaMain() {}

    /** The arguments are the settings file and the cluster ID. */
    public static void main(String[] arguments) throws Exception {
        Thread.ofPlatform().daemon().start(KafkaMain::endWithTheTest);
        String[] format = {
            "format",
            "--ignore-formatted",
            "--config=" + arguments[0],
            "--cluster-id=" + arguments[1],
            // Version 2 adds dead-letter topics.
            "--feature=share.version=2"
        };
        Class.forName("kafka.tools.StorageTool")
                .getMethod("execute", String[].class, PrintStream.class)
                .invoke(null, format, System.out);
        Class.forName("kafka.Kafka")
                .getMethod("main", String[].class)
                .invoke(null, (Object) new String[] {arguments[0]});
    }

    /** Stdin ends when the test's JVM is killed. */
    private static void endWithTheTest() {
        try {
            System.in.readAllBytes();
        } catch (IOException _) {
            // A broken pipe means the same.
        }
        Runtime.getRuntime().halt(1);
    }
}
