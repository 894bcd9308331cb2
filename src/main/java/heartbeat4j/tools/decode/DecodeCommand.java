package heartbeat4j.tools.decode;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ha decode}: prints captured cluster packets and verifies their signatures. */
@Command(
    name = "decode",
    mixinStandardHelpOptions = true,
    description = {
      "Decode captured cluster packets and verify their signatures.",
      "Reads one datagram per line, in hex, from standard input. Blank lines and lines that"
          + " begin with # are skipped."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:all packets are well formed, and none has an invalid signature",
      "1:a packet is malformed or has an invalid signature",
      "2:invalid arguments"
    })
public final class DecodeCommand implements Callable<Integer> {
  private static final int BAD_PACKET = 1;

  private final InputStream input;

  @Option(
      names = "--key",
      paramLabel = "[N:]METHOD:KEY",
      description =
          "A key from authkeys, such as 1:sha1:text. Without N it is tried for every key"
              + " number. May be repeated. Other users can see it with ps.")
  private List<String> keys = new ArrayList<>();

  @Option(names = "--json", description = "Print one JSON object per packet.")
  private boolean json;

  @Spec private CommandSpec spec;

  public DecodeCommand() {
    this(System.in);
  }

  DecodeCommand(InputStream input) {
    this.input = input;
  }

  @Override
  public Integer call() throws IOException {
    for (String key : keys) {
      PacketInspector.validateKey(key).ifPresent(this::rejectKeyOption);
    }
    PacketInspector inspector = PacketInspector.of(keys);
    PrintWriter out = spec.commandLine().getOut();
    int exitCode = 0;
    // ISO-8859-1 accepts any byte; invalid hex digits are reported later.
    try (var lines =
        new BufferedReader(new InputStreamReader(input, StandardCharsets.ISO_8859_1))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!line.isBlank() && !line.strip().startsWith("#")) {
          PacketReport report = inspector.inspect(line);
          printReport(out, report);
          exitCode = report.isValid() ? exitCode : BAD_PACKET;
        }
      }
    }
    return exitCode;
  }

  private void rejectKeyOption(String problem) {
    throw new ParameterException(spec.commandLine(), "--key: " + problem);
  }

  private void printReport(PrintWriter out, PacketReport report) {
    if (json) {
      out.println(report.toJson());
    } else {
      report.lines().forEach(out::println);
    }
    out.flush();
  }
}
