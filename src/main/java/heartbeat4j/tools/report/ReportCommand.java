package heartbeat4j.tools.report;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.OperatorRequest;
import heartbeat4j.tools.common.SinceOption;
import heartbeat4j.tools.remote.Connector;
import heartbeat4j.tools.remote.SshConnector;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ha report}: one archive with everything that a support request needs. */
@Command(
    name = "report",
    description = {
      "Collect configuration, status, history and logs of all nodes in one archive.",
      "The other nodes are reached with ssh. Keys, passwords and tokens are masked."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the archive has all nodes",
      "1:no archive was written",
      "2:invalid arguments",
      "6:the archive was written, but a node is missing or incomplete"
    })
public final class ReportCommand implements Callable<Integer> {
  private static final String EXTENSION = ".tar.gz";
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

  @Spec private CommandSpec spec;
  @Mixin private SshConnector ssh;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "The period of history and logs, given as in " + SinceOption.FORMS + " (default: 2h).")
  private String since = "2h";

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description =
          "A new file, or the directory for ha-report-DATE-TIME.tar.gz"
              + " (default: the current directory).")
  private Path output = Path.of("");

  @Override
  public Integer call() {
    return run(ssh).number();
  }

  ExitCode run(Connector connector) {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    OptionalLong seconds =
        SinceOption.parseSeconds(since, ZonedDateTime.now(ZoneId.systemDefault()));
    if (seconds.isEmpty()) {
      err.println("ha: " + SinceOption.describeInvalid(since));
      return ExitCode.USAGE;
    }
    String name = "ha-report-" + STAMP.format(LocalDateTime.now(ZoneId.systemDefault()));
    Path target = Files.isDirectory(output) ? unusedFile(name) : output;
    try (ReportArchive archive = new ReportArchive(target, name)) {
      ClusterReport report = new ClusterReport(connector, archive, out);
      report.collect(seconds.getAsLong());
      if (report.isEmpty()) {
        err.println("ha: no archive was written, because no node supplied any data");
        return ExitCode.FAILURE;
      }
      archive.commit();
      String period = OperatorRequest.parseSeconds(since).isPresent() ? "of the last" : "since";
      out.printf("Wrote %s with the history and logs %s %s.%n", target, period, since);
      out.println("Secrets are masked, but read the files before you share them.");
      if (report.incompleteNodes().isEmpty()) {
        return ExitCode.OK;
      }
      err.printf(
          "ha: the report lacks data of %s; run ha report there too%n",
          String.join(", ", report.incompleteNodes()));
      return ExitCode.DEGRADED;
    } catch (IOException e) {
      err.printf(
          "ha: cannot write %s: %s; choose another file with --output%n", target, describe(e));
      return ExitCode.FAILURE;
    }
  }

  private Path unusedFile(String name) {
    Path file = output.resolve(name + EXTENSION);
    for (int number = 2; Files.exists(file, LinkOption.NOFOLLOW_LINKS); number++) {
      file = output.resolve(name + "-" + number + EXTENSION);
    }
    return file;
  }

  private static String describe(IOException failure) {
    return switch (failure) {
      case FileAlreadyExistsException _ -> "it already exists";
      case NoSuchFileException _ -> "its directory does not exist";
      default -> DurableFile.describeCause(failure);
    };
  }
}
