package io.mlog.formats;

/**
 * One reason why a reader cannot read a writer's records. The registry adds the version and who
 * would fail.
 *
 * @param field a path such as {@code ship.city}; empty for the schema as a whole
 * @param problem one sentence that names the field
 * @param fix one imperative sentence about the new schema
 */
public record Incompatibility(String field, String problem, String fix) {}
