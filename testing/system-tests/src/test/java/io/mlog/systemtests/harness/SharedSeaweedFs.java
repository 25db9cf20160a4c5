package io.mlog.systemtests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.opentest4j.TestAbortedException;

/**
 * Provides parameters of the type {@link SeaweedFs}: one server for the whole test run. A test that
 * stops or stalls the server starts its own instead.
 */
public final class SharedSeaweedFs implements ExecutionCondition, ParameterResolver {
    private record Running(SeaweedFs server, Path directory) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            server.close();
            Folders.delete(directory);
        }
    }

    /** A resolver cannot skip a test, and tests that a callback aborts are not reported. */
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        try {
            return ConditionEvaluationResult.enabled("found " + SeaweedFs.programOrSkip());
        } catch (TestAbortedException missing) {
            return ConditionEvaluationResult.disabled(missing.getMessage());
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == SeaweedFs.class;
    }

    @Override
    public SeaweedFs resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getRoot()
                .getStore(ExtensionContext.Namespace.create(SharedSeaweedFs.class))
                .computeIfAbsent(Running.class, _ -> start(), Running.class)
                .server();
    }

    private static Running start() {
        try {
            Path directory = Files.createTempDirectory("seaweedfs");
            try {
                return new Running(SeaweedFs.start(directory), directory);
            } catch (AssertionError failure) {
                Folders.delete(directory);
                throw failure;
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
