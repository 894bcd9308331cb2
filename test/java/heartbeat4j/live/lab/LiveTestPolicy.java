package heartbeat4j.live.lab;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a live test that has violated {@link Safety}, even if it caught the error. JUnit loads it
 * as a service, so no test class can omit it.
 */
public final class LiveTestPolicy implements BeforeEachCallback, AfterEachCallback {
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

  static boolean isLive(Class<?> test) {
    return test.getNestHost().getName().endsWith("IT");
  }
}
