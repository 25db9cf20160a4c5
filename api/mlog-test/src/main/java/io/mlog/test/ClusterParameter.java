package io.mlog.test;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Gives the brokers that {@link MlogExtension} keeps to a parameter that is a cluster. */
final class ClusterParameter implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == MlogCluster.class;
    }

    @Override
    public MlogCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
        MlogCluster cluster = MlogExtension.clusterOf(context);
        if (cluster.brokers().size() == 1) {
            throw new ParameterResolutionException(
                    "this test has only one broker: use @MlogTest(brokers = 3), or declare a MlogBroker parameter");
        }
        return cluster;
    }
}
