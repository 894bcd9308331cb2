package heartbeat4j.linux.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.HelperProcess;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.exec.CommandLine;
import org.apache.commons.exec.launcher.CommandLauncher;
import org.apache.commons.exec.launcher.CommandLauncherFactory;

/**
 * Launches a script through a shell that leads a new session and reads its commands from standard
 * input. Thus nothing runs before the daemon can supervise it, and no locale converts the arguments
 * or the environment.
 */
final class ProcessLauncher {
  /** Shell code that ends the setup, after its last fork; see {@link #setupFailure}. */
  static final String SETUP_DONE = "echo >&3; exec 3>&-; ";

  /** Drops the daemon's protection from the OOM killer, which a service would inherit. */
  private static final String RESET_OOM_SCORE =
      "{ echo "
          + Integer.getInteger("heartbeat.child.oom", 0)
          + " >/proc/self/oom_score_adj; } 2>/dev/null; ";

  private static final String SETSID =
      Files.isExecutable(Path.of("/usr/bin/setsid")) ? "/usr/bin/setsid" : "/bin/setsid";

  private static final CommandLauncher LAUNCHER = CommandLauncherFactory.createVMLauncher();

  private ProcessLauncher() {}

  /**
   * Starts a shell that waits for {@link #execute}.
   *
   * @param workingDirectory replaced by "/" if it does not exist, like Heartbeat's cores/root on a
   *     new host
   */
  static Process startShell(Path workingDirectory) throws IOException {
    File directory = workingDirectory.toFile();
    return HelperProcess.start(() ->
        LAUNCHER.exec(
            new CommandLine(SETSID).addArgument("sh"),
            Map.of(),
            directory.isDirectory() ? directory : new File("/")));
  }

  /**
   * Has the shell run this code, which must contain {@link #SETUP_DONE}.
   *
   * @param arguments {@code $1} and so on
   */
  static void execute(
      Process shell, String code, List<String> arguments, Map<String, String> environment) {
    List<String> variables =
        environment.entrySet().stream().map(it -> it.getKey() + "=" + it.getValue()).toList();
    // In braces, so that the shell runs nothing unless it has received everything.
    String commands =
        "{ "
            + RESET_OOM_SCORE
            + (variables.isEmpty() ? ":" : "export " + ByteText.toShellWords(variables))
            + "; set -- "
            + ByteText.toShellWords(arguments)
            + "; umask 022; exec 3>&1; "
            + code
            + "; }\n";
    try (OutputStream input = shell.getOutputStream()) {
      input.write(commands.getBytes(ISO_8859_1));
    } catch (IOException _) {
      // The shell has exited, which setupFailure explains.
    }
  }

  /** Whether the shell has reached {@link #SETUP_DONE}. */
  static boolean isSetupDone(Process shell) {
    try {
      return shell.getInputStream().available() > 0;
    } catch (IOException _) {
      return false;
    }
  }

  /** Why a shell that has exited did not reach {@link #SETUP_DONE}; empty if it did. */
  static Optional<String> setupFailure(Process shell) {
    try (InputStream output = shell.getInputStream();
        InputStream errors = shell.getErrorStream()) {
      if (output.available() > 0) {
        return Optional.empty();
      }
      String text = new String(errors.readNBytes(errors.available()), ISO_8859_1);
      return Optional.of(
          text.lines().findFirst().orElse("its shell exited with code " + shell.exitValue()));
    } catch (IOException e) {
      return Optional.of("its shell did not respond: " + e.getMessage());
    }
  }
}
