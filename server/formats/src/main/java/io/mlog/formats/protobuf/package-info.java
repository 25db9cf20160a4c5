/**
 * Protobuf schemas. Wire parses the text and protobuf-java links it. The compatibility rules and
 * the code that reads and writes records are in this package. Only the registry imports it.
 */
@NullMarked
package io.mlog.formats.protobuf;

import org.jspecify.annotations.NullMarked;
