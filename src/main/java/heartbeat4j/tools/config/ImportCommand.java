package heartbeat4j.tools.config;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.diagnostics.ProblemDigest;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.daemon.config.DirectorFiles;
import heartbeat4j.daemon.config.HostName;
import heartbeat4j.protocol.model.Utf8Text;
import heartbeat4j.tools.migrate.ImportResult;
import heartbeat4j.tools.migrate.KeepalivedImport;
import heartbeat4j.tools.migrate.KeepalivedImport.Input;
import heartbeat4j.tools.migrate.LdirectordImport;
import heartbeat4j.tools.migrate.syntax.Remark;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha import}: converts a keepalived or ldirectord configuration. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Convert a keepalived configuration.",
      "Converts the keepalived.conf of one or all hosts to ha.cf, authkeys, haresources and"
          + " ldirectord.cf. Reports the lines that behave differently or are omitted,"
          + " and the remaining manual steps. Given an ldirectord.cf, it validates and"
          + " normalises that file."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:written",
      "1:a file cannot be read or written",
      "2:usage error",
      "5:the input has errors"
    })
public final class ImportCommand implements Callable<Integer> {
  private static final int NOT_WRITTEN = 1;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..*",
      description = "The keepalived.conf of each host (default: this host's).")
  private List<Path> files = List.of(Path.of("/etc/keepalived/keepalived.conf"));

  @Option(
      names = "--node",
      paramLabel = "NAME",
      description =
          "The node name (\"uname -n\") for each FILE, in order. Default: this host's"
              + " name or, with several files, the file names. Use NAME=ID if"
              + " keepalived runs with \"-i ID\".")
  private List<String> nodes = new ArrayList<>();

  @Option(
      names = "--peer",
      paramLabel = "NAME",
      description = "A further node whose file is not given, as NAME or NAME=ID. May be repeated.")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "DIR",
      description =
          "Output directory (default: ha.d). Without this option, an ldirectord.cf is"
              + " printed to standard output.")
  private Optional<Path> folder = Optional.empty();

  @Option(names = "--force", description = "Overwrite existing files that differ.")
  private boolean force;

  /** For each node, the ID that keepalived was given with {@code -i}. */
  private final Map<String, String> ids = new HashMap<>();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    try {
      Path first = files.getFirst();
      String text = readFile(first, DirectorFiles.BYTES_MAX);
      return LdirectordImport.isLdirectordFile(first.toString(), text)
          ? importLdirectord(LdirectordImport.run(first.toString(), text), out)
          : importKeepalived(out);
    } catch (IOException e) {
      spec.commandLine().getErr().println(e.getMessage());
      return NOT_WRITTEN;
    } finally {
      out.flush();
    }
  }

  private int importKeepalived(PrintWriter out) throws IOException {
    ConfigFileWriter writer = new ConfigFileWriter(folder.orElse(Path.of("ha.d")), force);
    List<Input> inputs = readInputs();
    List<String> additional = additionalNodes();
    ImportResult imported =
        KeepalivedImport.run(
            inputs,
            additional,
            ids,
            new IncludedFiles(),
            LocalAccounts.get(),
            writer.existingOrNewKey());
    return writeOrReportErrors(imported, ready -> writeFilesAndReport(ready, writer, out), out);
  }

  private int importLdirectord(ImportResult imported, PrintWriter out) {
    if (files.size() > 1) {
      throw usageError("only one ldirectord.cf can be imported at a time");
    }
    return writeOrReportErrors(
        imported,
        ready -> {
          if (folder.isPresent()) {
            return writeFilesAndReport(ready, new ConfigFileWriter(folder.get(), force), out);
          }
          // Only the file goes to standard output, so that it can be redirected.
          PrintWriter err = spec.commandLine().getErr();
          Remark.grouped(ready.notes()).forEach(err::println);
          printRemainingTasks(err, ready);
          String text = Utf8Text.decode(String.join("", ready.files().values()));
          if (!System.out.charset().newEncoder().canEncode(text)) {
            err.println("some characters cannot be printed in this locale; write the file with -o");
          }
          err.flush();
          out.print(text);
          return 0;
        },
        out);
  }

  private static int writeOrReportErrors(
      ImportResult imported, ToIntFunction<ImportResult.Ready> write, PrintWriter out) {
    return switch (imported) {
      case ImportResult.Refused(var errors) -> {
        ProblemDigest.of(errors).forEach(out::println);
        long count =
            ProblemDigest.of(errors).stream().filter(it -> it.severity() == Severity.ERROR).count();
        out.println("nothing is written: " + formatCount(count, "error"));
        yield CheckCommand.INVALID;
      }
      case ImportResult.Unusable(var problems) -> {
        ProblemDigest.of(problems).forEach(out::println);
        out.println("nothing is written: heartbeat would not start with the new files");
        yield CheckCommand.INVALID;
      }
      case ImportResult.Ready ready -> write.applyAsInt(ready);
    };
  }

  private static String formatCount(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  private List<Input> readInputs() throws IOException {
    List<Input> inputs = new ArrayList<>();
    for (int i = 0; i < files.size(); i++) {
      Path file = files.get(i);
      inputs.add(
          new Input(
              nodeNameForFile(i),
              file.normalize().toString(),
              readFile(file, ConfigFiles.BYTES_MAX)));
    }
    if (inputs.stream().map(Input::node).distinct().count() < inputs.size()) {
      throw usageError(
          "the files do not have distinct node names; name each host: --node NAME"
              + " --node NAME");
    }
    return inputs;
  }

  private ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private String nodeNameForFile(int index) {
    if (index < nodes.size()) {
      return parseNodeArgument(nodes.get(index));
    }
    String file = String.valueOf(files.get(index).getFileName());
    return parseNodeArgument(
        files.size() == 1 ? HostName.read() : file.replaceFirst("\\.[^.]*$", ""));
  }

  private String parseNodeArgument(String argument) {
    String[] parts = argument.split("=", 2);
    String name =
        KeepalivedImport.normalizeNodeName(parts[0])
            .orElseThrow(() -> usageError("\"" + parts[0] + "\" is not a valid node name"));
    // keepalived's default ID is the first part of the host name, in its original case.
    ids.put(name, parts.length > 1 ? parts[1] : ConfigText.beforeAnyOf(".", parts[0]));
    return name;
  }

  private List<String> additionalNodes() {
    List<String> additional = new ArrayList<>();
    int nodesWithFiles = Math.min(files.size(), nodes.size());
    nodes
        .subList(nodesWithFiles, nodes.size())
        .forEach(name -> additional.add(parseNodeArgument(name)));
    peers.forEach(name -> additional.add(parseNodeArgument(name)));
    return additional;
  }

  private static String readFile(Path file, int bytesMax) throws IOException {
    byte[] bytes;
    try (var in = Files.newInputStream(file)) {
      bytes = in.readNBytes(bytesMax + 1);
    } catch (NoSuchFileException e) {
      throw new IOException(file + ": there is no such file", e);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
    if (bytes.length > bytesMax) {
      throw new IOException(file + " is larger than " + bytesMax + " bytes");
    }
    String text = ConfigFiles.decode(bytes);
    Optional<String> refusal = PlainText.findRefusal(PlainText.normalize(text));
    if (refusal.isPresent()) {
      throw new IOException(file + ": " + refusal.get());
    }
    return text;
  }

  private int writeFilesAndReport(
      ImportResult.Ready ready, ConfigFileWriter writer, PrintWriter out) {
    printNotes(out, ready.notes());
    List<String> problems = writer.write(ready.files());
    if (!problems.isEmpty()) {
      problems.forEach(out::println);
      out.println("nothing is written");
      return NOT_WRITTEN;
    }
    printRemainingTasks(out, ready);
    out.println("Written to " + writer + ": " + String.join(", ", ready.files().keySet()));
    return 0;
  }

  private static void printRemainingTasks(PrintWriter out, ImportResult.Ready ready) {
    List<String> steps = ready.remainingSteps();
    if (!steps.isEmpty()) {
      out.println("Still to do:");
    }
    for (int i = 0; i < steps.size(); i++) {
      out.println("  " + (i + 1) + ". " + steps.get(i).replace("\n", "\n     "));
    }
  }

  private static void printNotes(PrintWriter out, List<Remark> remarks) {
    if (!remarks.isEmpty()) {
      out.println("Remarks (no action needed):");
      Remark.grouped(remarks).forEach(remark -> out.println("  " + remark));
      out.println();
    }
  }
}
