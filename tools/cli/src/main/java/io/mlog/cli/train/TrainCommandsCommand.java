package io.mlog.cli.train;

import io.mlog.console.registry.SubjectVersion;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Runs the commands against a broker, each as somebody types it: later commands find in the cache
 * the classes and profiles that the JVM has collected. Fails when one ends otherwise than expected.
 */
@Command(
        name = "train-commands",
        hidden = true,
        description = "Run the training workload for the ahead-of-time cache of commands.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog train-commands")
public final class TrainCommandsCommand implements Callable<Integer> {
    private static final int LINES = 30_000;
    private static final String SCHEMA =
            """
            {"subject":"b","version":1,"id":2,"schema":"a","references":[{"name":"a","subject":"a","version":1}]}
            """;

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(lines()));
        try {
            run("topic create training --partitions 2");
            run("produce training");
        } finally {
            System.setIn(before);
        }
        run("consumer connect --topic training --id me --max " + LINES);
        run("consume training --max 1");
        run("producer connect --help");
        run("topic list");
        run("topic describe --topic training");
        run("topic list --output json");
        run("group list");
        run("cluster");
        run("why topic training");
        run("topic delete --topic training");
        run("--version");
        run("--help");
        // A request to the schema registry would add the registry to the broker's cache.
        SubjectVersion.parse(SCHEMA);
        return 0;
    }

    private void run(String words) {
        int exit = spec.root().commandLine().execute(words.split(" "));
        if (exit != 0) {
            throw new IllegalStateException("mlog " + words + " exited with code " + exit);
        }
    }

    private static byte[] lines() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < LINES; i++) {
            text.append("line ").append(i).append(" of the training run, größer als ASCII\n");
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
