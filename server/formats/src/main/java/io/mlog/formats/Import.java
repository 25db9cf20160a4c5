package io.mlog.formats;

/**
 * A registered schema that another one references. A parser gets all of them, also the indirect
 * ones, each after those that it references itself.
 *
 * @param name as the referring schema writes it: an Avro type name, a file name or a {@code $ref}
 */
public record Import(String name, String text) {}
