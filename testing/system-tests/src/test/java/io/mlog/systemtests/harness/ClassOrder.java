package io.mlog.systemtests.harness;

import java.util.Collections;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;

/**
 * Orders test classes by {@code @Order}, but begins with a class that is not {@link CpuHeavy}.
 *
 * <p>JUnit reserves the first class for one thread. If another thread takes that class's lock
 * first, the reserving thread gives up its place in the pool. It later gets the lock, but no place
 * until the queue is empty. All other heavy classes would then run one by one at the end.
 */
public final class ClassOrder extends ClassOrderer.OrderAnnotation {
    @Override
    public void orderClasses(ClassOrdererContext context) {
        super.orderClasses(context);
        var classes = context.getClassDescriptors();
        for (int i = 0; i < classes.size(); i++) {
            if (!classes.get(i).isAnnotated(CpuHeavy.class)) {
                Collections.rotate(classes.subList(0, i + 1), 1);
                return;
            }
        }
    }
}
