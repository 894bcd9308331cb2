package heartbeat4j.live.lab;

import java.lang.reflect.Method;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.function.Executable;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Calls a test method again, a few times, after a known defect of Heartbeat 3.0.6 (C). When two of
 * its scripts write to its FIFO at the same time, their messages are corrupted, and a group may
 * stay down or the node in transition forever. A {@link Safety} violation is never retried.
 */
public final class ScenarioRetry implements InvocationInterceptor {
  private static final int ATTEMPTS_MAX = 4;

  /** An expected state was not reached after C lost a message of its own scripts. */
  public static final class LostScriptMessage extends AssertionError {
    private static final long serialVersionUID = 1L;

    public LostScriptMessage(String fact, String diagnostics) {
      super("C lost a message of its own scripts; never came: " + fact + "\n" + diagnostics);
    }
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    // JUnit allows an invocation to proceed only once.
    run(
        invocation::proceed,
        () ->
            ReflectionSupport.invokeMethod(
                call.getExecutable(),
                context.getRequiredTestInstance(),
                call.getArguments().toArray()));
  }

  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    interceptTestMethod(invocation, call, context);
  }

  static void run(Executable firstAttempt, Executable laterAttempt) throws Throwable {
    for (int attempt = 1; ; attempt++) {
      try {
        (attempt == 1 ? firstAttempt : laterAttempt).execute();
        return;
      } catch (LostScriptMessage lost) {
        if (attempt == ATTEMPTS_MAX) {
          throw lost;
        }
        Safety.current().beginAttempt();
      }
    }
  }
}
