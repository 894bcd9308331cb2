package heartbeat4j.linux.database.cluster;

import static java.util.stream.Collectors.joining;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.HelperProcess;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Turns the output of PostgreSQL's programs, and other failures, into one clause. */
public final class ProgramErrors {
  private static final Pattern SEVERITY = Pattern.compile("(?:PANIC|FATAL|ERROR|[Ee]rror): +");

  /** Longer reasons are cut off. */
  private static final int LENGTH_MAX = 300;

  private ProgramErrors() {}

  /** Returns the output of a program that has succeeded, and throws for any other. */
  public static String outputOf(String program, HelperProcess.Result result) throws IOException {
    if (!result.succeeded()) {
      throw new IOException(describe(program, result));
    }
    return result.output();
  }

  public static String describe(String program, HelperProcess.Result result) {
    return describe(program, result.errors().lines().toList(), "exit code " + result.exitCode());
  }

  public static String describe(String program, List<String> lines, String fallback) {
    return program
        + " failed: "
        + firstError(lines)
            .or(() -> lines.reversed().stream().filter(it -> !it.isBlank()).findFirst())
            .orElse(fallback);
  }

  /** The server's error, with the detail that names a missing file or locale. */
  public static String describeWithDetail(HelperProcess.Result result) {
    // A connection that fails has the client's prefix before the server's message.
    List<String> lines =
        result
            .errors()
            .lines()
            .map(it -> it.replaceFirst(".*(?=FATAL: )", ""))
            .dropWhile(it -> !SEVERITY.matcher(it).find())
            .toList();
    String detail =
        lines.stream()
            .filter(it -> it.startsWith("DETAIL:"))
            .findFirst()
            .map(it -> ": " + it.substring(it.indexOf(':') + 1).strip())
            .orElse("");
    return firstError(lines).orElse("exit code " + result.exitCode()) + detail;
  }

  /** The server logs the wrong setting first, and then fails with the name of the file. */
  public static String describeSettingError(HelperProcess.Result result) {
    return result
        .errors()
        .lines()
        .map(it -> it.split("(LOG|FATAL|^postgres): +", 2))
        .filter(it -> it.length == 2)
        .map(it -> it[1])
        .collect(joining("; "));
  }

  public static Optional<String> firstError(List<String> lines) {
    return lines.stream()
        .map(line -> SEVERITY.split(line, 2))
        .filter(parts -> parts.length == 2)
        .map(parts -> parts[1].substring(0, Math.min(parts[1].length(), LENGTH_MAX)).strip())
        .findFirst();
  }

  public static String describe(IOException failure) {
    return switch (failure) {
      case NoSuchFileException missing -> missing.getFile() + " does not exist";
      case AccessDeniedException denied when denied.getReason() != null -> denied.getMessage();
      case FileSystemException file -> file.getFile() + ": " + DurableFile.describeCause(file);
      default -> String.valueOf(failure.getMessage());
    };
  }
}
