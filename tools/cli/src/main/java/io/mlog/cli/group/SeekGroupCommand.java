package io.mlog.cli.group;

import io.mlog.admin.SeekPlan;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.PointInTime;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.client.StartAt;
import io.mlog.model.Plural;
import io.mlog.model.ReplayGroups;
import io.mlog.model.TopicPartition;
import io.mlog.services.text.JsonText;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Sets the offsets of a group without members. */
@Command(
        name = "seek",
        description = {
            "Reset the offsets of a consumer group or a share group.",
            "The group must have no active members. The command prints the old and the"
                    + " new offset of each partition. In a terminal, it asks for confirmation.",
            "A share group receives every record from the new offset on, even if it has finished the record before."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog group seek billing --at -1h --dry-run",
            "  mlog group seek billing --at -1h",
            "  mlog group seek billing --topic orders --partition 0 --offset 42",
            "  mlog group seek reports --topic orders --end"
        })
final class SeekGroupCommand extends ConfirmedCommand {
    @Mixin private GroupOption group = new GroupOption();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description =
                    "Reset only this topic (default: all topics for which the group has"
                            + " committed offsets).")
    private Optional<String> topic = Optional.empty();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Reset only this partition of --topic. Can be repeated.")
    private List<Integer> partitions = new ArrayList<>();

    @ArgGroup(multiplicity = "1")
    private Where where = new Where();

    @Option(names = "--dry-run", description = "Show the new offsets, but do not commit them.")
    private boolean dryRun;

    /** The new place; one of these. */
    private static final class Where {
        @Option(
                names = {"--start", "--to-earliest"},
                description = "Reset to the log start offset.")
        private boolean start;

        @Option(
                names = {"--end", "--to-latest"},
                description =
                        "Reset to the end of the log, or to the last stable offset if a transaction"
                                + " is open.")
        private boolean end;

        @Option(
                names = {"--offset", "--to-offset"},
                paramLabel = "N",
                description = "Reset to this offset.")
        private Optional<Long> offset = Optional.empty();

        @Option(
                names = "--at",
                paramLabel = "TIME",
                converter = PointInTime.class,
                description =
                        "Reset to the first record at or after this time: ISO-8601, or relative to"
                                + " now, such as -15m.")
        private Optional<Instant> at = Optional.empty();

        StartAt chosen() {
            if (start) {
                return new StartAt.Beginning();
            }
            if (end) {
                return new StartAt.End();
            }
            return offset.<StartAt>map(StartAt.Offset::new)
                    .or(() -> at.map(time -> new StartAt.Time(Math.max(0, time.toEpochMilli()))))
                    .orElseThrow();
        }
    }

    @Override
    protected int run() {
        String name = group.name();
        if (topic.isEmpty() && !partitions.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--partition requires --topic");
        }
        if (where.offset.filter(offset -> offset < 0).isPresent()) {
            throw new ParameterException(spec.commandLine(), "--offset must not be negative");
        }
        SeekPlan plan = SeekPlan.of(admin(), name, topic, Set.copyOf(partitions), where.chosen());
        confirmation.warn(ReplayGroups.warnings(name));
        if (!dryRun) {
            plan.moves()
                    .forEach(move -> confirmation.about().topic(admin(), move.partition().topic()));
            if (!confirmIfInteractive(
                    "This resets the offsets of group %s in %s."
                            .formatted(name, Plural.of(plan.moves().size(), "partition")))) {
                return 1;
            }
            if (confirmation.isInteractive(connect)) {
                plan = withPresentOffsets(plan);
            }
            plan.carryOut(admin());
        }
        print(plan);
        return 0;
    }

    /** The group may have moved while the question was open. */
    private SeekPlan withPresentOffsets(SeekPlan shown) {
        Map<TopicPartition, OptionalLong> present =
                SeekPlan.of(admin(), shown.group(), topic, Set.copyOf(partitions), where.chosen())
                        .moves()
                        .stream()
                        .collect(Collectors.toMap(SeekPlan.Move::partition, SeekPlan.Move::from));
        return new SeekPlan(
                shown.group(),
                shown.moves().stream()
                        .map(move ->
                                new SeekPlan.Move(
                                        move.partition(),
                                        present.getOrDefault(
                                                move.partition(), OptionalLong.empty()),
                                        move.to()))
                        .toList());
    }

    private void print(SeekPlan plan) {
        PrintWriter out = spec.commandLine().getOut();
        switch (output.format()) {
            case PLAIN -> {
                out.print(table(plan));
                out.println(
                        dryRun
                                ? "nothing was changed: this was a dry run"
                                : "offsets reset for " + Printable.of(plan.group()));
            }
            case JSON -> plan.moves().forEach(move -> out.println(json(move)));
        }
        out.flush();
    }

    private static String table(SeekPlan plan) {
        Table table = new Table("TOPIC", "PARTITION", "OLD OFFSET", "NEW OFFSET");
        for (SeekPlan.Move move : plan.moves()) {
            table.row(
                    move.partition().topic(),
                    move.partition().partition(),
                    move.from().isPresent() ? move.from().getAsLong() : "-",
                    move.to());
        }
        return table.text();
    }

    private String json(SeekPlan.Move move) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("topic", move.partition().topic());
        object.put("partition", move.partition().partition());
        object.put("from", move.from());
        object.put("to", move.to());
        object.put("changed", !dryRun);
        return JsonText.of(object);
    }
}
