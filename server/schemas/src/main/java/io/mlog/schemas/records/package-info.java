/**
 * Decodes, encodes and validates records with the registry's schemas. Only the registry's top
 * package imports it.
 */
@NullMarked
package io.mlog.schemas.records;

import org.jspecify.annotations.NullMarked;
