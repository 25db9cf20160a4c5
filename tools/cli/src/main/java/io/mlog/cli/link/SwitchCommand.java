package io.mlog.cli.link;

import io.mlog.cli.terminal.BrokerOptions;
import io.mlog.cli.terminal.ConfirmedCommand;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.TimeSpan;
import io.mlog.client.AdminClient;
import io.mlog.client.Links;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.SwitchLink.Action;
import io.mlog.protocol.SwitchLink.Change;
import io.mlog.protocol.SwitchLink.Kind;
import io.mlog.protocol.SwitchLink.Phase;
import io.mlog.protocol.SwitchLink.Request;
import io.mlog.protocol.SwitchLink.Response;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The steps that cutover, failover and rollback share: plan, confirm, start and follow. */
abstract class SwitchCommand extends ConfirmedCommand {
    private static final long STATUS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    @Parameters(paramLabel = "LINK", description = "Name of the link.")
    private String name = "";

    @Option(
            names = "--topics",
            paramLabel = "REGEX,...",
            description =
                    "Regular expressions for whole topic names (default: all topics of the link).")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = TimeSpan.class,
            description = "How long each step may wait without progress (default: 60s).")
    private Duration timeout = Duration.ofMinutes(1);

    @Option(names = "--dry-run", description = "Show the plan, but change nothing.")
    private boolean dryRun;

    private final Set<String> printedNotes = new HashSet<>();
    private String printedStatus = "";
    private long printedAtNanos;

    /** The first request, which is a plan or an abort. */
    abstract Request request() throws IOException;

    Links links(AdminClient admin) {
        return admin.links();
    }

    final Request request(Kind kind, boolean abort, boolean noFence) {
        return new Request(
                name,
                kind,
                abort ? Action.ABORT : Action.PLAN,
                SourceOptions.patterns(topics),
                noFence,
                OptionalLong.of(timeout.toMillis()));
    }

    SwitchCommand() {
        super(new BrokerOptions());
    }

    @Override
    protected final int run() throws IOException {
        Request request = request();

        if (request.action() == Action.ABORT) {
            output.tell(
                    request.kind() == Kind.CUTOVER
                            ? "The abort removes the source's fence from the topics that are not promoted."
                            : "The abort makes the topics of the unfinished rollback writable in this cluster again, "
                                    + (request.noFence()
                                            ? "although the source may accept writes too."
                                            : "and fences them on the source."),
                    "abort",
                    request.kind().toString());
            return dryRun ? 0 : execute(request, Phase.ABORTED);
        }
        Response plan = links(admin()).planSwitch(request);
        print(plan);
        if (!plan.blockers().isEmpty()) {
            plan.blockers().forEach(this::say);
            say("the %s cannot start; nothing was changed".formatted(request.kind()));
            return 1;
        }
        return dryRun || plan.topics().isEmpty()
                ? 0
                : execute(request.with(Action.START, plan.topics()), Phase.DONE);
    }

    private void print(Response plan) {
        List<String> lines = new ArrayList<>(List.of(plan.status()));
        if (!plan.changes().isEmpty()) {
            lines.add("Changes to the source:");
        }
        for (Change change : plan.changes()) {
            lines.add("  " + change.change());
            lines.add("    undo: " + change.undo());
        }
        plan.notes().forEach(warning -> lines.add("warning: " + warning));
        output.tell(
                LinkText.lines(lines),
                "topics",
                plan.topics(),
                "changes",
                plan.changes().stream()
                        .map(each ->
                                new TreeMap<>(Map.of("change", each.change(), "undo", each.undo())))
                        .toList(),
                "warnings",
                plan.notes(),
                "blockers",
                plan.blockers());
    }

    private int execute(Request request, Phase expected) {
        confirmation.about().link(admin(), name);
        if (!confirm()) {
            return 1;
        }
        printedAtNanos = System.nanoTime();
        Response result;
        try {
            result = links(admin()).runSwitch(request, this::follow);
        } catch (MlogException failure) {
            if (failure.code().retriable() || failure.code() == ErrorCode.BROKER_NOT_AVAILABLE) {
                say(
                        "the %s may be unfinished: repeat the command to continue it"
                                .formatted(request.kind()));
            }
            throw failure;
        }
        if (result.phase() != expected) {
            say(result.status());
            return 1;
        }
        output.tell(
                result.status(), "link", name, expected == Phase.DONE ? "done" : "aborted", true);
        return 0;
    }

    private void follow(Response progress) {
        for (String note : progress.notes()) {
            if (printedNotes.add(note)) {
                output.tell(Printable.of(note), "note", note);
            }
        }
        if (progress.phase() == Phase.RUNNING
                && !progress.status().equals(printedStatus)
                && System.nanoTime() - printedAtNanos >= STATUS_INTERVAL_NANOS) {
            printedStatus = progress.status();
            printedAtNanos = System.nanoTime();
            say(printedStatus);
        }
    }

    private void say(String sentence) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("mlog: " + Printable.of(sentence));
        err.flush();
    }
}
