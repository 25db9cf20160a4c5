/**
 * A data directory and the logs in it. The packages below are its chapters, each built on the ones
 * before: file, segment, compaction, recovery, log, then this one, and inspect. The only module
 * that opens files for data. Imports model and records; the broker and the command line import it.
 */
@NullMarked
package io.mlog.storage;

import org.jspecify.annotations.NullMarked;
