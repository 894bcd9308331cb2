package heartbeat4j.live;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Fails a live test that has violated {@link Safety}, even if it caught the error, and with CI=true
 * every live test that would be skipped. JUnit loads it as a service, so no test class can omit it.
 */
public final class LiveTestPolicy
        implements BeforeEachCallback,
                AfterEachCallback,
                TestExecutionExceptionHandler,
                LifecycleMethodExecutionExceptionHandler {
    @Override
    public void beforeEach(ExtensionContext context) {
        if (isLive(context.getRequiredTestClass())) {
            new Safety().beginAttempt();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (isLive(context.getRequiredTestClass())) {
            Safety.current().endAttempt();
        }
    }

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable thrown)
            throws Throwable {
        throw outcome(context.getRequiredTestClass(), LabCondition.isCi(), thrown);
    }

    @Override
    public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable thrown)
            throws Throwable {
        handleTestExecutionException(context, thrown);
    }

    @Override
    public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable thrown)
            throws Throwable {
        handleTestExecutionException(context, thrown);
    }

    static Throwable outcome(Class<?> test, boolean ci, Throwable thrown) {
        return ci && isLive(test) && thrown instanceof TestAbortedException
                ? new AssertionError(
                        "CI=true allows no skipped test: " + thrown.getMessage(), thrown)
                : thrown;
    }

    static boolean isLive(Class<?> test) {
        return test.getNestHost().getName().endsWith("IT");
    }
}
