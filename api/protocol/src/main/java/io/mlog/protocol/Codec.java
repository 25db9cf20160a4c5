package io.mlog.protocol;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a hand-written reader or writer, which generated code calls for every value of its type. A
 * reader returns the value, and a writer takes it as its last parameter. The method is either a
 * member of {@link JsonReader} or {@link JsonWriter}, or static with one of them as its first
 * parameter.
 *
 * <p>A message with a hand-written reader overrides {@link Message#writeFields} instead of having a
 * writer.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.METHOD)
@interface Codec {}
