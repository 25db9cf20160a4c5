/**
 * Avro. The library parses and prints schemas; records are read and written by a tree of codecs,
 * because the library's readers allocate whatever a record claims to hold. Only the registry
 * imports this package, through {@link io.mlog.formats.avro.AvroSchema}.
 */
@NullMarked
package io.mlog.formats.avro;

import org.jspecify.annotations.NullMarked;
