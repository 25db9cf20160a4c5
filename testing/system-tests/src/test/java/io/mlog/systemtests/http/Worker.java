package io.mlog.systemtests.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** A worker over HTTP, in the share group that has the name of its topic. */
record Worker(Web web, String topic) {
    String path(String route) {
        return "/v1/groups/" + topic + "/topics/" + topic + "/" + route;
    }

    /** A new group starts at the earliest offset. */
    Web.Reply receive(String query) throws IOException, InterruptedException {
        return web.post(path("receive?from=start&" + query), "");
    }

    JsonNode receiveOne() throws IOException, InterruptedException {
        return receive("").records().getFirst();
    }

    Web.Reply send(String action, JsonNode job) throws IOException, InterruptedException {
        return send(action, List.of(job));
    }

    Web.Reply send(String action, List<JsonNode> jobs) throws IOException, InterruptedException {
        return web.post(
                path(action),
                jobs.stream()
                        .map(job -> job.path("receipt").asText())
                        .collect(Collectors.joining("\n")));
    }
}
