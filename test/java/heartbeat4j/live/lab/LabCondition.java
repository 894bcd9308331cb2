package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips lab tests, with the reason, where they cannot run. */
public final class LabCondition implements ExecutionCondition {
  /** Program and the Debian package that brings it. */
  private static final List<String> TOOLS =
      List.of(
          "curl:curl",
          "ip:iproute2",
          "nft:nftables",
          "nsenter:util-linux",
          "ping:iputils-ping",
          "ps:procps");

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    return obstacle()
        .map(ConditionEvaluationResult::disabled)
        .orElse(ConditionEvaluationResult.enabled("root, tools and program are there"));
  }

  /** Skips a test with a program that is not installed here. */
  public static void need(Pair pair) {
    for (Program program : List.of(pair.of(0), pair.of(1))) {
      need(program.isInstalled(), program.remedy());
    }
  }

  /** As {@link #need(Pair)}, for a tool that only some tests use. */
  public static void need(String tool, String debianPackage) {
    need(isOnPath(tool), missing(tool, debianPackage));
  }

  public static void need(boolean available, String remedy) {
    assumeTrue(available, remedy);
  }

  private static String missing(String tool, String debianPackage) {
    return tool + " is missing; apt-get install " + debianPackage;
  }

  private static Optional<String> obstacle() {
    if (!"root".equals(System.getProperty("user.name"))) {
      return Optional.of("lab tests need root");
    }
    for (String tool : TOOLS) {
      String name = tool.substring(0, tool.indexOf(':'));
      if (!isOnPath(name)) {
        return Optional.of(missing(name, tool.substring(name.length() + 1)));
      }
    }
    Program program = Program.underTest();
    return program.isInstalled() ? Optional.empty() : Optional.of(program.remedy());
  }

  private static boolean isOnPath(String tool) {
    return List.of("/usr/sbin", "/usr/bin", "/sbin", "/bin").stream()
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, tool)));
  }
}
