/** The command {@code mlog bench}. It uses Kafka's Java client, so it works with any broker. */
@NullMarked
package io.mlog.cli.bench;

import org.jspecify.annotations.NullMarked;
