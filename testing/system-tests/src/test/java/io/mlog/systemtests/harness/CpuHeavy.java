package io.mlog.systemtests.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A class that keeps a CPU busy for long, or needs much of the test JVM's heap. At most one such
 * class runs at a time. They form the longest chain of the run, so they start early.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Order(0)
@ResourceLock("cpu")
public @interface CpuHeavy {}
