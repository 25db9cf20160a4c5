package io.mlog.schemas.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.protocol.NewRecord;
import io.mlog.schemas.state.Subject;
import java.util.List;
import java.util.Map;

/**
 * The result of a request that succeeds.
 *
 * @param body the response, to be sent when the records are committed
 * @param records empty unless the request changes something
 * @param change what the audit log says about the change
 * @param lasting whether later changes, except deletes, leave the response as it is; an outdated
 *     state may then give it
 * @param ids by context, the ID that must be reserved before the records are written
 * @param continues whether the request must be decided again after these records
 * @param stored runs on the leader when its state has the records
 */
public record Outcome(
        String body,
        List<NewRecord> records,
        String change,
        String resource,
        boolean lasting,
        Map<String, Integer> ids,
        boolean continues,
        Runnable stored) {
    Outcome(String body, List<NewRecord> records, String change, String resource, boolean lasting) {
        this(body, records, change, resource, lasting, Map.of(), false, () -> {});
    }

    static Outcome of(JsonNode body) {
        return new Outcome(body.toString(), List.of(), "", "", false);
    }

    static Outcome lasting(String body) {
        return new Outcome(body, List.of(), "", "", true);
    }

    static Outcome change(JsonNode body, List<NewRecord> records, String change, Subject subject) {
        return new Outcome(
                body.toString(),
                records,
                change,
                subject.equals(Subject.GLOBAL) ? "schema registry" : "subject " + subject,
                false);
    }

    Outcome using(String context, int id) {
        return new Outcome(
                body, records, change, resource, lasting, Map.of(context, id), continues, stored);
    }

    Outcome continuingIf(boolean more) {
        return new Outcome(body, records, change, resource, lasting, ids, more, stored);
    }

    Outcome then(Runnable action) {
        return new Outcome(body, records, change, resource, lasting, ids, continues, action);
    }
}
