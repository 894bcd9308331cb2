package heartbeat4j;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends each disabled or aborted test, with its reason, to a file. {@code test/run} prints that
 * file, and {@code .ci/run} fails unless it is empty. JUnit loads this listener as a service.
 */
public final class SkippedTests implements TestExecutionListener {
  /** Tags a test that runs only when a system property requests it; it is not listed. */
  public static final String ON_REQUEST = "on-request";

  private final Path file;

  public SkippedTests() {
    this(Path.of("target/skipped-tests.txt"));
  }

  SkippedTests(Path file) {
    this.file = file;
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    if (!test.getTags().contains(TestTag.create(ON_REQUEST))) {
      append(test, reason);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      append(test, result.getThrowable().map(Throwable::getMessage).orElse("aborted"));
    }
  }

  private synchronized void append(TestIdentifier test, String reason) {
    String name =
        test.getSource().orElse(null) instanceof MethodSource method
            ? method.getClassName() + "." + method.getMethodName()
            : test.getLegacyReportingName();
    try {
      Files.writeString(
          file, name + ": " + reason + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
