/**
 * Scripted scenarios of share groups that must give the same transcript on Apache Kafka and on
 * mlog. The scripts and their language are in {@code src/test/resources/transcripts}.
 */
@NullMarked
package io.mlog.systemtests.transcripts;

import org.jspecify.annotations.NullMarked;
