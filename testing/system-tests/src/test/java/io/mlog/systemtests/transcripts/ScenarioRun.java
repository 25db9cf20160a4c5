package io.mlog.systemtests.transcripts;

import io.mlog.systemtests.transcripts.Scenario.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Runs the steps of one scenario against a broker. One thread. */
final class ScenarioRun implements AutoCloseable {
    /** Stands for the name of the scenario's topic and group, in commands and in results. */
    private static final String NAME = "NAME";

    private static final String AWAIT = "await ";
    private static final int LEAVE = -1;

    /** No lock expires unless the script shortens it. */
    private static final Map<String, String> USUAL_CONFIGS =
            Map.of(
                    "share.auto.offset.reset",
                    "earliest",
                    "share.record.lock.duration.ms",
                    "3600000");

    private final Context context;
    private final TopicSteps topics;
    private final GroupSteps groups;
    private final Map<String, Member> members = new HashMap<>();

    private ScenarioRun(Context context) {
        this.context = context;
        this.topics = new TopicSteps(context);
        this.groups = new GroupSteps(context);
    }

    /** Returns the scenario with the results that this broker gave. */
    static Scenario play(Scenario script, int port, Admin admin) throws IOException {
        List<Step> played = new ArrayList<>();
        try (ScenarioRun run = new ScenarioRun(new Context(port, admin, script.name()))) {
            for (Step step : script.steps()) {
                played.add(step.isComment() ? step : new Step(step.command(), run.resultOf(step)));
                if (!played.getLast().equals(step)) {
                    run.context.shortenWaits();
                }
            }
        }
        return new Scenario(script.title(), played);
    }

    private String resultOf(Step step) {
        String command = step.command();
        try {
            return command.startsWith(AWAIT)
                    ? context.repeat(
                            () -> attempt(command.substring(AWAIT.length())), step.result()::equals)
                    : attempt(command);
        } catch (Exception e) {
            return "FAILED " + e;
        }
    }

    private String attempt(String command) throws Exception {
        try {
            return run(List.of(command.replace(NAME, context.name()).split(" ")))
                    .replace(context.name(), NAME);
        } catch (ApiException e) {
            return Errors.forException(e).name();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ApiException) {
                return Errors.forException(e).name();
            }
            throw e;
        }
    }

    private String run(List<String> words) throws Exception {
        String verb = words.getFirst();
        if (verb.length() == 1) {
            return member(verb).run(words.get(1), Arguments.of(words.subList(2, words.size())));
        }
        Arguments arguments = Arguments.of(words.subList(1, words.size()));
        return switch (verb) {
            case "produce" -> topics.produce(arguments);
            case "transact" -> topics.transact(arguments);
            case "commit" -> topics.end(arguments, true);
            case "abort" -> topics.end(arguments, false);
            case "read" -> topics.read(arguments);
            case "configs" -> groups.configs(arguments);
            case "offsets" -> groups.offsets(arguments);
            case "lag" -> groups.lag(arguments);
            case "describe" -> groups.describe(arguments);
            case "describe-as-consumer-group" -> groups.describeAsConsumerGroup(arguments);
            case "list" -> groups.list(arguments);
            default -> {
                change(verb, arguments);
                yield "";
            }
        };
    }

    private void change(String verb, Arguments arguments) throws Exception {
        switch (verb) {
            case "given" -> given(arguments);
            case "subscribe" -> subscribe(arguments);
            case "consumer" ->
                    members.put(arguments.words().getFirst(), new ClientMember(context, arguments));
            case "create-topic" -> topics.create(arguments);
            case "add-partitions" -> topics.addPartitions(arguments);
            case "delete-topic" -> topics.delete(arguments);
            case "delete-records" -> topics.deleteRecords(arguments);
            case "configure" -> groups.configure(context.group(arguments), arguments.configs());
            case "alter-offset" -> groups.alterOffset(arguments);
            case "delete-offsets" -> groups.deleteOffsets(arguments);
            case "delete-group" -> groups.delete(arguments);
            case "commit-offset" -> groups.commitOffset(arguments);
            default -> throw new IllegalArgumentException("unknown verb " + verb);
        }
    }

    private void given(Arguments arguments) throws Exception {
        topics.create(
                new Arguments(List.of(), Map.of("partitions", arguments.text("partitions", "1"))));
        Map<String, String> configs = new HashMap<>(USUAL_CONFIGS);
        configs.putAll(arguments.configs());
        groups.configure(context.name(), configs);
        subscribe(arguments);
    }

    /** A member joins and leaves, so that the group is empty and has state for the topic. */
    private void subscribe(Arguments arguments) throws Exception {
        try (WireMember member = new WireMember(context)) {
            String assigned = member.join(arguments);
            if (!assigned.startsWith("[0")) {
                throw new IllegalStateException("the member was assigned " + assigned);
            }
            Errors.forCode(member.heartbeat(arguments, LEAVE).errorCode()).maybeThrow();
        }
    }

    private Member member(String letter) throws IOException {
        Member member = members.get(letter);
        if (member == null) {
            member = new WireMember(context);
            members.put(letter, member);
        }
        return member;
    }

    @Override
    public void close() throws IOException {
        topics.close();
        for (Member member : members.values()) {
            member.close();
        }
    }
}
