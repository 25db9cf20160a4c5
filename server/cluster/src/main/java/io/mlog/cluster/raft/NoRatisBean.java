package io.mlog.cluster.raft;

import java.io.IOException;
import java.lang.reflect.Field;
import javax.management.ObjectName;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JmxRegister;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Ratis from registering with the JVM's management server, for which it has no setting. To
 * bring that server up takes a tenth of a broker's start.
 */
final class NoRatisBean {
    private NoRatisBean() {}

    /** Starts the server, whose bean counts as registered already for that time. */
    static void start(RaftServer server, RaftServer.Division division) throws IOException {
        nameBean(division, ObjectName.WILDCARD);
        try {
            server.start();
        } finally {
            nameBean(division, null);
        }
    }

    private static void nameBean(RaftServer.Division division, @Nullable ObjectName name) {
        try {
            Field bean = division.getClass().getDeclaredField("jmxAdapter");
            Field registered = JmxRegister.class.getDeclaredField("registeredName");
            bean.setAccessible(true);
            registered.setAccessible(true);
            registered.set(bean.get(division), name);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("incompatible version of Apache Ratis", e);
        }
    }
}
