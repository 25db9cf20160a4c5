package io.mlog.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.UnicodeText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;

/** Reads the receipts of a request: first those in its query, then those in its body. */
final class PostedReceipts {
    private static final int MAX_BODY_BYTES = ReceiveOptions.MAX_LIMIT * Receipt.MAX_CHARS;
    private static final String FORM =
            "send receipts in the parameter 'receipt', or in the body: one per line (with curl --data-binary, since -d removes line breaks), or as {\"receipts\":[\"…\"]}";

    private final String group;
    private final List<Receipt> receipts = new ArrayList<>();

    private PostedReceipts(String group) {
        this.group = group;
    }

    /** Throws a problem unless there is at least one receipt and all are valid. */
    static List<Receipt> of(ByteBuffer body, Query query, String group) {
        if (body.remaining() > MAX_BODY_BYTES) {
            throw Problem.tooLarge(
                    "the body has more than %d bytes: %s".formatted(MAX_BODY_BYTES, FORM));
        }
        PostedReceipts posted = new PostedReceipts(group);
        query.all("receipt").forEach(each -> posted.add(each.utf8()));
        byte[] bytes = new byte[body.remaining()];
        body.duplicate().get(bytes);
        String text = UnicodeText.decodeLeniently(bytes).strip();
        if (text.startsWith("{") || text.startsWith("[")) {
            new JsonValues().read(Bytes.of(bytes), posted::addJson);
        } else {
            // Quotes are what jq prints without -r.
            for (StringTokenizer words = new StringTokenizer(text, " \t\r\n,\"");
                    words.hasMoreTokens(); ) {
                posted.add(words.nextToken());
            }
        }
        if (posted.receipts.isEmpty()) {
            throw Problem.invalid("the request has no receipt: " + FORM);
        }
        return posted.receipts;
    }

    /** Takes strings, arrays of them, and the fields receipt and receipts of objects. */
    private PostedReceipts addJson(JsonParser parser) throws IOException {
        switch (parser.currentToken()) {
            case VALUE_STRING -> add(parser.getText());
            case START_ARRAY -> {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    addJson(parser);
                }
            }
            case START_OBJECT -> {
                for (String name = parser.nextFieldName();
                        name != null;
                        name = parser.nextFieldName()) {
                    parser.nextToken();
                    if (name.equals("receipt") || name.equals("receipts")) {
                        addJson(parser);
                    } else {
                        parser.skipChildren();
                    }
                }
            }
            default -> throw Problem.invalid("a receipt must be a string: " + FORM);
        }
        return this;
    }

    private void add(String text) {
        int index = receipts.size();
        if (index == ReceiveOptions.MAX_LIMIT) {
            throw Problem.tooLarge(
                    "a request may have at most %d receipts".formatted(ReceiveOptions.MAX_LIMIT));
        }
        receipts.add(
                Receipt.parse(text.strip(), group)
                        .orElseThrow(() ->
                                Problem.invalid(
                                                "receipt %d is incomplete, or is not from group %s; nothing was acknowledged: %s"
                                                        .formatted(index, group, FORM))
                                        .with("index", index)));
    }
}
