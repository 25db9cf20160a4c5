package io.mlog.protocol;

import java.io.IOException;

/**
 * One cause of a problem, reported once for all the partitions that it affects.
 *
 * @param level {@link #PROBLEM}, {@link #WARNING} or {@link #NOTE}
 * @param cause a code such as BROKER_AWAY; the manual lists them
 * @param about cluster, broker, topic or group
 * @param name the name of the cluster, broker, topic or group
 * @param partitions the number of affected partitions; 0 if they are not counted
 * @param sentence a human-readable description
 */
public record Finding(
        String level, String cause, String about, String name, int partitions, String sentence) {
    /** Something cannot be read or written. */
    public static final String PROBLEM = "problem";

    /** Something needs an operator's attention. */
    public static final String WARNING = "warning";

    /** Information that requires no action. */
    public static final String NOTE = "note";

    static void write(JsonWriter out, Finding element) throws IOException {
        out.beginObject();
        out.string("level", element.level);
        out.string("cause", element.cause);
        out.string("about", element.about);
        out.string("name", element.name);
        out.number("partitions", element.partitions);
        out.string("sentence", element.sentence);
        out.endObject();
    }

    static Finding read(JsonReader in) throws IOException {
        String level = null;
        String cause = null;
        String about = null;
        String name = null;
        Integer partitions = null;
        String sentence = null;
        in.object();
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            switch (field) {
                case "level" -> level = in.string();
                case "cause" -> cause = in.string();
                case "about" -> about = in.string();
                case "name" -> name = in.string();
                case "partitions" -> partitions = in.int32(0, Integer.MAX_VALUE);
                case "sentence" -> sentence = in.string();
                default -> in.skip();
            }
        }
        return new Finding(
                in.required("level", level),
                in.required("cause", cause),
                in.required("about", about),
                in.required("name", name),
                in.required("partitions", partitions),
                in.required("sentence", sentence));
    }
}
