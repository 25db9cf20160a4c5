package io.mlog.formats;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.ByteSourceJsonBootstrapper;
import com.fasterxml.jackson.core.json.ReaderBasedJsonParser;
import com.fasterxml.jackson.core.sym.ByteQuadsCanonicalizer;
import com.fasterxml.jackson.core.sym.CharsToNameCanonicalizer;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A factory whose tables of field names hold only the names of the last {@value #MAX_INPUT_BYTES}
 * bytes of input. Jackson's own tables keep thousands of names of any length, and without a table
 * Jackson uses a slower parser. Thread-safe.
 */
final class BoundedNamesFactory extends JsonFactory {
    private static final long serialVersionUID = 1L;
    private static final int MAX_INPUT_BYTES = 256 << 10;

    private transient volatile Names shared = new Names(this);

    private record Names(
            ByteQuadsCanonicalizer ofBytes,
            CharsToNameCanonicalizer ofChars,
            AtomicLong inputBytes) {
        Names(JsonFactory owner) {
            this(
                    ByteQuadsCanonicalizer.createRoot(),
                    CharsToNameCanonicalizer.createRoot(owner),
                    new AtomicLong());
        }
    }

    BoundedNamesFactory(JsonFactoryBuilder settings) {
        super(settings);
    }

    /** The document that exceeds the limit is the last user of the old tables. */
    private Names namesFor(int inputBytes) {
        Names names = shared;
        if (names.inputBytes.addAndGet(inputBytes) > MAX_INPUT_BYTES) {
            shared = new Names(this);
        }
        return names;
    }

    @Override
    protected JsonParser _createParser(byte[] data, int offset, int length, IOContext context)
            throws IOException {
        return parser(new ByteSourceJsonBootstrapper(context, data, offset, length), length);
    }

    /** The stream must be in memory, so that its size is known. */
    @Override
    protected JsonParser _createParser(InputStream in, IOContext context) throws IOException {
        return parser(new ByteSourceJsonBootstrapper(context, in), in.available());
    }

    @Override
    protected JsonParser _createParser(
            char[] data, int offset, int length, IOContext context, boolean recyclable) {
        return new ReaderBasedJsonParser(
                context,
                _parserFeatures,
                null,
                _objectCodec,
                namesFor(length).ofChars.makeChild(),
                data,
                offset,
                offset + length,
                recyclable);
    }

    /** Jackson reads a long string through a reader. */
    @Override
    protected JsonParser _createParser(Reader in, IOContext context) {
        return new ReaderBasedJsonParser(
                context,
                _parserFeatures,
                in,
                _objectCodec,
                CharsToNameCanonicalizer.createRoot(this).makeChild());
    }

    private JsonParser parser(ByteSourceJsonBootstrapper source, int inputBytes)
            throws IOException {
        Names names = namesFor(inputBytes);
        return source.constructParser(
                _parserFeatures, _objectCodec, names.ofBytes, names.ofChars, _factoryFeatures);
    }

    @Override
    public String getFormatName() {
        return FORMAT_NAME_JSON;
    }
}
