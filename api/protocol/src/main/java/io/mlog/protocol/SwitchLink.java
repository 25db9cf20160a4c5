package io.mlog.protocol;

import io.mlog.model.Operation;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Moves the writes of linked topics between the clusters. Send it to the controller. {@code kind}
 * is {@code cutover}, {@code failover} or {@code rollback}. The {@code action} {@code plan} changes
 * nothing, and takes regular expressions as {@code topics}. {@code start} takes the topic names
 * that the plan returned. Then send {@code poll} with the same names while {@code phase} is {@code
 * running}, until it is {@code done} or {@code failed}. If it is {@code idle}, the controller has
 * changed: send {@code start} again. A cutover fences the source only while it is polled. {@code
 * abort} takes regular expressions, and undoes an unfinished cutover or rollback; poll until {@code
 * aborted}.
 */
public final class SwitchLink {
    private SwitchLink() {}

    /** The direction of the switch. */
    public enum Kind {
        /** Makes the topics writable in this cluster, after all records are copied. */
        CUTOVER,
        /** Makes the topics writable in this cluster without the source. */
        FAILOVER,
        /** Makes the topics writable on the source again. */
        ROLLBACK;

        @Override
        public String toString() {
            return word(this);
        }

        @Codec
        static void write(JsonWriter out, Kind kind) throws IOException {
            out.value(word(kind));
        }

        @Codec
        static Kind read(JsonReader in) throws IOException {
            return oneOf(values(), "kind", in);
        }
    }

    /** What the request does. */
    public enum Action {
        /** Reports what a start would do. */
        PLAN,
        /** Starts the switch, or continues one that was interrupted. */
        START,
        /** Reports the progress. */
        POLL,
        /** Ends an unfinished switch, and undoes its changes. */
        ABORT;

        @Codec
        static void write(JsonWriter out, Action action) throws IOException {
            out.value(word(action));
        }

        @Codec
        static Action read(JsonReader in) throws IOException {
            return oneOf(values(), "action", in);
        }
    }

    /** The state of the switch on the controller. */
    public enum Phase {
        /** This controller has not started the switch. */
        IDLE,
        /** The status says what the switch waits for. */
        RUNNING,
        /** The switch is complete. */
        DONE,
        /** The abort is complete. */
        ABORTED,
        /** The status says why the switch failed. It can be started again. */
        FAILED;

        @Codec
        static void write(JsonWriter out, Phase phase) throws IOException {
            out.value(word(phase));
        }

        @Codec
        static Phase read(JsonReader in) throws IOException {
            return oneOf(values(), "phase", in);
        }
    }

    /**
     * The request.
     *
     * @param topics empty for all topics of the link
     * @param noFence whether a cutover, or the abort of a rollback, leaves the source unchanged
     * @param timeoutMs how long each step may wait without progress; one minute by default
     * @param reverse how an mlog source reaches this cluster during a rollback; by default at the
     *     advertised addresses, without TLS and credentials
     */
    @Sent(to = Destination.CONTROLLER, impact = Impact.IDEMPOTENT_CHANGE)
    @Requires.Cluster(Operation.ALTER)
    public record Request(
            String name,
            Kind kind,
            Action action,
            @OmitDefault List<String> topics,
            @OmitDefault boolean noFence,
            OptionalLong timeoutMs,
            Optional<ReverseLink.Connection> reverse)
            implements RpcRequest<Response> {
        public Request {
            topics = List.copyOf(topics);
        }

        /** A request with the default for {@code reverse}. */
        public Request(
                String name,
                Kind kind,
                Action action,
                List<String> topics,
                boolean noFence,
                OptionalLong timeoutMs) {
            this(name, kind, action, topics, noFence, timeoutMs, Optional.empty());
        }

        /** The same rollback with that connection from the source to this cluster. */
        public Request withReverse(ReverseLink.Connection connection) {
            return new Request(
                    name, kind, action, topics, noFence, timeoutMs, Optional.of(connection));
        }

        /** The same switch with another action and other topics. */
        public Request with(Action action, List<String> topics) {
            return new Request(name, kind, action, topics, noFence, timeoutMs, reverse);
        }
    }

    /**
     * A plan, or the progress. All texts are sentences for the operator.
     *
     * @param topics in a plan, the topics that still have to move
     * @param changes in a plan, the changes to the source
     * @param notes the warnings of a plan, or what the switch has done so far
     * @param blockers in a plan, the reasons why a start would fail
     */
    public record Response(
            Phase phase,
            String status,
            @OmitDefault List<String> topics,
            @OmitDefault List<Change> changes,
            @OmitDefault List<String> notes,
            @OmitDefault List<String> blockers)
            implements RpcResponse {
        public Response {
            topics = List.copyOf(topics);
            changes = List.copyOf(changes);
            notes = List.copyOf(notes);
            blockers = List.copyOf(blockers);
        }

        /** A plan, whose status is a summary. */
        public static Response plan(
                String summary,
                List<String> topics,
                List<Change> changes,
                List<String> warnings,
                List<String> blockers) {
            return new Response(Phase.IDLE, summary, topics, changes, warnings, blockers);
        }
    }

    /** One change to the source, and how to undo it. */
    public record Change(String change, String undo) {}

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static <E extends Enum<E>> E oneOf(E[] values, String field, JsonReader in)
            throws IOException {
        String given = in.string();
        List<String> words = Arrays.stream(values).map(SwitchLink::word).toList();
        if (!words.contains(given)) {
            throw in.refuse(
                    "field '%s' is '%s', but must be one of %s"
                            .formatted(field, given, String.join(", ", words)));
        }
        return values[words.indexOf(given)];
    }
}
