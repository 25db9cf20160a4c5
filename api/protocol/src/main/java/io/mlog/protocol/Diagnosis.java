package io.mlog.protocol;

import io.mlog.model.Remedy;
import java.io.IOException;
import java.util.List;

/**
 * A finding with its commands.
 *
 * @param remedies the commands to run, in their order; empty if the operator has to decide first
 */
public record Diagnosis(Finding finding, @OmitDefault List<Remedy> remedies) {
    public Diagnosis {
        remedies = List.copyOf(remedies);
    }

    /** Creates a diagnosis with these commands. */
    public static Diagnosis of(Finding finding, Remedy... remedies) {
        return new Diagnosis(finding, List.of(remedies));
    }

    /** The findings without their commands. */
    public static List<Finding> findings(List<Diagnosis> all) {
        return all.stream().map(Diagnosis::finding).toList();
    }

    @Codec
    static void writeRemedy(JsonWriter out, Remedy remedy) throws IOException {
        out.beginObject();
        out.field("arguments");
        out.list(remedy.arguments(), out::value);
        out.endObject();
    }

    @Codec
    static Remedy remedy(JsonReader in) throws IOException {
        List<String> arguments = null;
        in.object();
        for (String field = in.nextField(); field != null; field = in.nextField()) {
            if (field.equals("arguments")) {
                arguments = in.list(in::string);
            } else {
                in.skip();
            }
        }
        return new Remedy(in.required("arguments", arguments));
    }
}
