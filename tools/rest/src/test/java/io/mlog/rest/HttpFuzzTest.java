package io.mlog.rest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.TopicId;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.RecordHeader;
import io.mlog.scale.FuzzTarget;
import io.mlog.services.http.RequestUri;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

/**
 * An input is a URI, a line with a header's value, and a body. Its first byte selects the route. In
 * the first two lines, {@code <} stands for the body as a cursor, and {@code >} for the body as a
 * receipt with a correct checksum.
 */
final class HttpFuzzTest implements FuzzTarget {
    private static final Instant NOW = Instant.parse("2026-11-24T10:00:00Z");
    private static final String GROUP = "g";
    private static final List<Route> ROUTES =
            List.of(Route.CONSUME, Route.PRODUCE, Route.REST_PROXY, Route.RECEIVE, Route.ACCEPT);

    @Test
    void theSeedsAreAccepted() throws Exception {
        checkSeeds();
    }

    @Override
    public List<byte[]> seeds() {
        String cursor = decoded(new Cursor(new TopicId(1, 2), OptionalInt.empty(), 3).text());
        String receipt = new Receipt(new TopicId(1, 2), 3, 4, "holder").text(GROUP);
        String order = "{'ship':{'city':'Lyon'},'items':[{'n':1.5e3},null,true]}";
        return List.of(
                seed(Route.CONSUME, "from=-1d2h3m4s&limit=10&wait=500ms&decode&key=%ff", "", ""),
                seed(
                        Route.CONSUME,
                        "since=2026-11-01&before=2026-11-02T08:00:00+02:00&key-hex=00ff",
                        "",
                        ""),
                seed(
                        Route.CONSUME,
                        "from=-5&field=ship.city=Lyon&contains=lyon&header=a=b",
                        "",
                        order),
                seed(Route.CONSUME, "from=end&field=items.n=1500&group=g&partition=1", "", order),
                seed(Route.CONSUME, "from=<", "", cursor),
                seed(Route.CONSUME, "", "<", cursor),
                seed(
                        Route.PRODUCE,
                        "key-field=ship.city&header=a=b&schema=7&message=M",
                        "application/x-ndjson",
                        order + "\r\n" + order),
                seed(Route.PRODUCE, "input=lines&key=k&schema=latest", "", "a\n\nb"),
                seed(
                        Route.PRODUCE,
                        "input=json",
                        "",
                        "{'partition':1,'timestampMs':5,'keyBase64':'AA==','value':'v','headers':[{'key':'a','value':'b'}]}"),
                seed(
                        Route.REST_PROXY,
                        "",
                        "application/vnd.kafka.json.v2+json",
                        "{'records':[{'partition':0,'value':" + order + "}]}"),
                seed(
                        Route.REST_PROXY,
                        "",
                        "application/vnd.kafka.binary.v2+json",
                        "{'records':[{'key':'AA==','value':null}]}"),
                seed(Route.RECEIVE, "limit=5&wait=1m&worker=w-1&from=start&decode=0", "", ""),
                seed(Route.ACCEPT, "receipt=" + receipt, "", "{'receipts':['" + receipt + "']}"),
                seed(Route.ACCEPT, "", ">", decoded(receipt)));
    }

    private static byte[] seed(Route route, String query, String header, String body) {
        String path = route.template.replace("{topic}", "t").replace("{group}", GROUP);
        String text = String.join("\n", path + "?" + query, header, body.replace('\'', '"'));
        return FuzzTarget.input(ROUTES.indexOf(route), text.getBytes(ISO_8859_1));
    }

    @Override
    public boolean accepts(byte[] input) {
        Route route = ROUTES.get(Math.floorMod(input[0], ROUTES.size()));
        String[] parts = new String(FuzzTarget.rest(input), ISO_8859_1).split("\n", 3);
        if (parts.length < 3) {
            return false;
        }
        byte[] body = parts[2].getBytes(ISO_8859_1);
        RequestUri uri;
        try {
            uri = new RequestUri(expanded(parts[0], body));
        } catch (IllegalArgumentException invalidEscape) {
            return false;
        }
        // The console and the registry read a URI through these methods.
        var _ = RequestUri.rootOf(uri.path());
        uri.segments().forEach(RequestUri.Part::text);
        uri.parameters().keySet().forEach(uri::parameter);
        if (uri.match(route.template).isEmpty()) {
            return false;
        }
        try {
            parse(route, new Query(route, uri), expanded(parts[1], body), body);
            return true;
        } catch (Problem problem) {
            if (problem.response().status() >= 500) {
                throw new AssertionError(problem);
            }
            return false;
        }
    }

    private static void parse(Route route, Query query, String header, byte[] body) {
        switch (route) {
            case CONSUME -> {
                var record =
                        new FetchedRecord(
                                0,
                                0,
                                null,
                                Bytes.of(body),
                                List.of(new RecordHeader("a", Bytes.utf8("b"))));
                var _ =
                        ReadOptions.of(query, Optional.of(header), NOW)
                                .filter()
                                .matcher()
                                .test(record);
            }
            case PRODUCE -> {
                var _ = ValueSchema.of(query);
                parse(new PostedBody(query, header), body);
            }
            case REST_PROXY -> parse(new RestProxyBody(header, OptionalInt.empty()), body);
            case RECEIVE -> ReceiveOptions.of(query);
            default ->
                    PostedReceipts.of(
                            header.isEmpty() ? ByteBuffer.wrap(body) : ISO_8859_1.encode(header),
                            query,
                            GROUP);
        }
    }

    private static void parse(BodyFormat format, byte[] body) {
        if (format.maxObjects(ByteBuffer.wrap(body)) < format.parse(Bytes.of(body)).size()) {
            throw new AssertionError("the body has more records than its memory was reserved for");
        }
    }

    private static String expanded(String line, byte[] body) {
        CRC32 crc = new CRC32();
        crc.update(GROUP.getBytes(UTF_8));
        crc.update(body);
        byte[] receipt =
                ByteBuffer.allocate(body.length + Integer.BYTES)
                        .put(body)
                        .putInt((int) crc.getValue())
                        .array();
        Base64.Encoder base64 = Base64.getUrlEncoder();
        return line.replaceFirst("<", base64.encodeToString(body))
                .replaceFirst(">", base64.encodeToString(receipt));
    }

    private static String decoded(String base64) {
        return new String(Base64.getUrlDecoder().decode(base64), ISO_8859_1);
    }
}
