package heartbeat4j.tools.migrate;

import heartbeat4j.balancer.config.DirectorFileParser;
import heartbeat4j.balancer.config.FileLayout;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.tools.migrate.TargetHost.Lacks;
import heartbeat4j.tools.migrate.syntax.Remarks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the validation of {@code ha check} on a new ldirectord.cf and turns each error into a task
 * for the operator. The file is written regardless: dropping a service would pass unnoticed, while
 * {@code ha check} keeps refusing an invalid one.
 */
final class BalancerValidation {
  private BalancerValidation() {}

  /** Empty if the file is valid on every node. */
  static List<String> operatorTasks(String text) {
    TargetHost complete = new TargetHost(Lacks.NOTHING);
    List<Problem> withIpvs = errorsOnHost(text, complete);
    List<Problem> withoutIpvs = errorsOnHost(text, new TargetHost(Lacks.IPVS));
    List<Problem> onSomeNodes =
        Stream.concat(
                withoutIpvs.stream(), errorsOnHost(text, new TargetHost(Lacks.FILES)).stream())
            .filter(error -> !withIpvs.contains(error))
            .distinct()
            .toList();
    List<String> toDo = new ArrayList<>();
    Map<Boolean, List<Problem>> always =
        withIpvs.stream().collect(Collectors.partitioningBy(withoutIpvs::contains));
    toDo.addAll(
        formatTasksByCause("correct %s, which \"ha check\" refuses: %s", always.get(true), text));
    toDo.addAll(
        formatTasksByCause(
            "correct %s, or \"ha check\" will report on nodes with IPVS: %s",
            always.get(false), text));
    toDo.addAll(
        formatTasksByCause(
            "install what %s needs on each node, or \"ha check\" will report: %s",
            onSomeNodes, text));
    toDo.addAll(nameResolutionTask("host names resolve", complete.hostNames()));
    toDo.addAll(nameResolutionTask("port names are in /etc/services", complete.portNames()));
    return toDo;
  }

  /** Reports the settings that the load balancer adjusts, or treats differently than IPVS. */
  static void reportWarnings(String text, Remarks remarks) {
    for (Problem it : findings(text, new TargetHost(Lacks.NOTHING), Severity.WARNING)) {
      if (it.line() > 0) {
        remarks.reportDifferent(
            new SourcePosition(LdirectordImport.LDIRECTORD_CF, it.line(), 1),
            "%s",
            ConfigText.printable(it.text()));
      }
    }
  }

  private static List<Problem> errorsOnHost(String text, TargetHost host) {
    return findings(text, host, Severity.ERROR);
  }

  private static List<Problem> findings(String text, TargetHost host, Severity severity) {
    String plain = PlainText.normalize(text);
    List<Problem> findings = new ArrayList<>();
    for (String node : nodesToValidate(plain, host)) {
      host.setNodeName(node);
      DirectorFile.Read read = DirectorFileParser.parse(plain, host);
      findings.addAll(read.problems());
      if (read instanceof DirectorFile.Read.Accepted accepted) {
        findings.addAll(accepted.file().limits());
      }
    }
    return findings.stream().filter(it -> it.severity() == severity).distinct().toList();
  }

  /** The nodes that the file names, after an empty name that stands for any other node. */
  private static List<String> nodesToValidate(String text, TargetHost host) {
    if (!text.contains("nodes")) {
      return List.of("");
    }
    Stream<String> named =
        FileLayout.parse(text, host).layout().services().stream()
            .flatMap(service -> service.entries().stream())
            .filter(entry -> entry.name().equals("nodes"))
            .flatMap(entry -> Arrays.stream(entry.value().split(",")));
    return Stream.concat(Stream.of(""), named).distinct().toList();
  }

  /** Returns one task per cause, listing all affected lines. */
  private static List<String> formatTasksByCause(String format, List<Problem> errors, String text) {
    List<String> lines = text.lines().toList();
    Problems.Mask mask = DirectorFileParser.newMasker(text);
    Map<String, List<Problem>> byCause =
        errors.stream()
            .collect(Collectors.groupingBy(Problem::text, LinkedHashMap::new, Collectors.toList()));
    return byCause.entrySet().stream()
        .map(cause ->
            format.formatted(formatLocation(cause.getValue(), lines, mask), cause.getKey()))
        .map(ConfigText::printable)
        .toList();
  }

  /** {@code ldirectord.cf:4,9 (virtual = 192.0.2.10:80)}; the first line is quoted. */
  private static String formatLocation(
      List<Problem> errors, List<String> lines, Problems.Mask mask) {
    int first = errors.getFirst().line();
    return "%s:%s (%s)"
        .formatted(
            LdirectordImport.LDIRECTORD_CF,
            errors.stream().map(it -> "" + it.line()).collect(Collectors.joining(",")),
            mask.apply(LdirectordImport.LDIRECTORD_CF, first, lines.get(first - 1).strip()));
  }

  private static List<String> nameResolutionTask(String condition, Set<String> names) {
    if (names.isEmpty()) {
      return List.of();
    }
    return List.of(
        "make sure that these %s on each node, or \"ha check\" will refuse %s: %s"
            .formatted(
                condition,
                LdirectordImport.LDIRECTORD_CF,
                ConfigText.printable(String.join(", ", names))));
  }
}
