package io.mlog.systemtests.transcripts;

import java.io.IOException;

/** A member of a scenario's group, which a script calls by one letter. */
interface Member extends AutoCloseable {
    /** Runs a step and returns its result. */
    String run(String verb, Arguments arguments) throws Exception;

    @Override
    void close() throws IOException;
}
