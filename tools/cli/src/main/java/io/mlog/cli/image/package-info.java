/**
 * Translates the environment of a container that was written for Kafka's images into mlog's
 * settings. Imported by {@code cli.server}.
 */
@NullMarked
package io.mlog.cli.image;

import org.jspecify.annotations.NullMarked;
