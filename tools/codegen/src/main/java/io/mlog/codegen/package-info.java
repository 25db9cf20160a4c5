/**
 * The annotation processor that generates the JSON codecs of {@code io.mlog.protocol} from its
 * records. It runs only during the build, and imports no other module.
 */
@NullMarked
package io.mlog.codegen;

import org.jspecify.annotations.NullMarked;
