package io.mlog.broker;

import java.lang.reflect.Proxy;

/** Stands for a service that a test must give and does not use. */
public final class Unused {
    private Unused() {}

    /** Every method throws. */
    public static <T> T service(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) -> {
                            throw new UnsupportedOperationException(method.getName());
                        }));
    }
}
