/**
 * JSON Schema, drafts 4 to 2020-12. A schema and its references are read into one graph of {@link
 * io.mlog.formats.json.Subschema}s, on which validation and the compatibility check work. Only the
 * registry imports this package.
 */
@NullMarked
package io.mlog.formats.json;

import org.jspecify.annotations.NullMarked;
