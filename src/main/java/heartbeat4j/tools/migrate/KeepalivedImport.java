package heartbeat4j.tools.migrate;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.secrets.ConfigFormat;
import heartbeat4j.config.secrets.MessageMasker;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.tools.migrate.keepalived.Accounts;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.tools.migrate.keepalived.KeepalivedConfigReader;
import heartbeat4j.tools.migrate.syntax.BlockReader;
import heartbeat4j.tools.migrate.syntax.ImportCoverage;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import heartbeat4j.tools.migrate.syntax.Includes;
import heartbeat4j.tools.migrate.syntax.Preprocessor;
import heartbeat4j.tools.migrate.syntax.Remark;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.SourceLine;
import heartbeat4j.tools.migrate.syntax.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts the keepalived.conf of one or more hosts into heartbeat's configuration files. */
public final class KeepalivedImport {
  /** Placeholder for an unknown host name. It matches no host, so heartbeat cannot start as it. */
  public static final String UNNAMED = "other-node";

  /** Further errors are only counted; they mostly follow from the first. */
  private static final int ERRORS_MAX = 50;

  private final List<String> peers;
  private final Map<String, String> ids;
  private final Includes includes;
  private final ConntrackdResources conntrackd;
  private final Accounts accounts;
  private final String key;
  private final Problems problems;
  private final Remarks remarks;
  private final ImportCoverage coverage;

  private KeepalivedImport(
      List<Input> inputs,
      List<String> peers,
      Map<String, String> ids,
      IncludeResolver sources,
      Accounts accounts,
      String key,
      ImportCoverage coverage) {
    this.coverage = coverage;
    this.peers = peers;
    this.ids = ids;
    List<String> mainFiles = inputs.stream().map(Input::file).toList();
    this.remarks = new Remarks(mainFiles);
    this.problems = newProblems(inputs.getFirst().file(), remarks);
    this.includes = new Includes(sources, mainFiles, coverage, remarks);
    this.conntrackd = new ConntrackdResources(sources, remarks);
    this.accounts = accounts;
    this.key = key;
  }

  /**
   * The keepalived.conf of one node.
   *
   * @param text the file's bytes, see {@link ConfigFiles#decode}
   */
  public record Input(String node, String file, String text) {}

  /**
   * Parses the inputs and generates the new files in memory, as on a machine whose only user is
   * root.
   *
   * @param peers the names of further nodes, which have no input file
   * @param key the secret for authkeys
   */
  public static ImportResult run(
      List<Input> inputs, List<String> peers, IncludeResolver sources, String key) {
    return run(inputs, peers, Map.of(), sources, Accounts.ONLY_ROOT, key);
  }

  /**
   * Imports the files of hosts on which keepalived was started with {@code -i ID}.
   *
   * @param ids each node's ID, which selects the lines that begin with {@code @ID}
   * @param accounts the users and groups of this machine
   */
  public static ImportResult run(
      List<Input> inputs,
      List<String> peers,
      Map<String, String> ids,
      IncludeResolver sources,
      Accounts accounts,
      String key) {
    return run(inputs, peers, ids, sources, accounts, key, new ImportCoverage());
  }

  static ImportResult run(
      List<Input> inputs,
      List<String> peers,
      Map<String, String> ids,
      IncludeResolver sources,
      Accounts accounts,
      String key,
      ImportCoverage coverage) {
    check(!inputs.isEmpty(), "no file");
    return new KeepalivedImport(inputs, peers, ids, sources, accounts, key, coverage)
        .convert(inputs);
  }

  /** Returns the name in lower case, as heartbeat uses it; empty if it is not a valid node name. */
  public static Optional<String> normalizeNodeName(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return NodeName.isValid(lower) ? Optional.of(lower) : Optional.empty();
  }

  /** Collects the errors in the input; anything less serious goes to {@link Remarks}. */
  static Problems newProblems(String file, Remarks remarks) {
    return new Problems(file, ERRORS_MAX, 0, remarks.masker());
  }

  private ImportResult convert(List<Input> inputs) {
    List<KeepalivedConfig> hosts = new ArrayList<>();
    inputs.forEach(input -> readConfigsOfInput(input, hosts));
    hosts.forEach(host -> ImportLimits.check(host, problems));
    if (problems.hasErrors()) {
      return refusal();
    }
    InstanceMatcher.assignIdentities(hosts, remarks);
    Map<String, String> files = new LinkedHashMap<>();
    List<String> toDo = new ArrayList<>();
    if (!coverage.missingIncludes().isEmpty()) {
      toDo.add(
          "copy the missing included files to this host and import again; their"
              + " settings are not in the generated files");
    }
    List<String> nodes = inferNodeNames(hosts);
    reportUnmatchedConditions(nodes);
    LinkDirectiveWriter links = LinkDirectiveWriter.of(hosts, remarks);
    List<ImportedGroup> groups =
        ImportedGroups.of(hosts, nodes, links.nodeAddresses(nodes.size()), conntrackd, remarks);
    if (!groups.isEmpty()) {
      ClusterFiles cluster = new ClusterFiles(hosts, nodes, groups, links, remarks);
      files.put(ConfigFiles.HA_CF, cluster.renderHaCf());
      files.put(ConfigFiles.AUTHKEYS, renderAuthkeys());
      files.put(ConfigFiles.HARESOURCES, cluster.renderHaresources());
      toDo.addAll(cluster.operatorTasks());
      List<Problem> errors = omitInvalidLines(cluster, files, hosts);
      if (!errors.isEmpty()) {
        return new ImportResult.Unusable(errors);
      }
    }
    addBalancerFiles(hosts, nodes, files, toDo);
    if (files.containsKey(LdirectordImport.LDIRECTORD_CF)) {
      toDo.addAll(OperatorTasks.startBalancer(groups, nodes.getFirst()));
    }
    toDo.addAll(OperatorTasks.switchOver(groups));
    if (files.isEmpty() && !problems.hasErrors()) {
      reportEmptyInput(hosts.getFirst());
    }
    coverage.reportUnused(
        hosts.stream().flatMap(host -> host.statements.stream()).toList(), remarks);
    return !problems.hasErrors()
        ? new ImportResult.Ready(files, remarks.sorted(), toDo)
        : refusal();
  }

  /**
   * Omits the lines of ha.cf that the daemon would reject. If that does not make the files valid,
   * returns their original errors too, because an omitted link may cause the remaining ones.
   */
  private static List<Problem> omitInvalidLines(
      ClusterFiles cluster, Map<String, String> files, List<KeepalivedConfig> hosts) {
    Map<String, String> originalFiles = Map.copyOf(files);
    List<Problem> originalErrors = validateGeneratedFiles(files, hosts);
    List<Problem> errors = originalErrors;
    while (cluster.omitInvalidLines(errors, files.get(ConfigFiles.HA_CF))) {
      files.put(ConfigFiles.HA_CF, cluster.renderHaCf());
      errors = validateGeneratedFiles(files, hosts);
    }
    if (errors.isEmpty()) {
      return List.of();
    }
    return Stream.concat(
            originalErrors.stream().map(it -> withOffendingLine(it, originalFiles.get(it.file()))),
            errors.stream().map(it -> withOffendingLine(it, files.get(it.file()))))
        .distinct()
        .toList();
  }

  /** The errors come with the first remarks, because an ignored line may be their cause. */
  private ImportResult refusal() {
    List<Problem> all = new ArrayList<>(problems.toSortedList());
    Set<String> linesWithErrors =
        all.stream().map(it -> it.file() + ":" + it.line()).collect(Collectors.toSet());
    remarks.sorted().stream()
        .filter(it -> it.kind() == Remark.Kind.TOLERATED || it.kind() == Remark.Kind.LEFT_OUT)
        .map(it -> new Problem(it.place().file(), it.place().line(), Severity.WARNING, it.text()))
        .filter(it -> !linesWithErrors.contains(it.file() + ":" + it.line()))
        .limit(ERRORS_MAX)
        .forEach(all::add);
    return new ImportResult.Refused(all);
  }

  private void addBalancerFiles(
      List<KeepalivedConfig> hosts,
      List<String> nodes,
      Map<String, String> files,
      List<String> toDo) {
    hosts.forEach(this::reportUnusedServerGroups);
    if (hosts.stream().allMatch(host -> host.virtualServers.isEmpty())) {
      return;
    }
    Map<String, String> balancer = BalancerFiles.generate(hosts, nodes, problems, remarks);
    if (balancer.isEmpty()) {
      return;
    }
    files.putAll(balancer);
    toDo.addAll(0, BalancerValidation.operatorTasks(balancer.get(LdirectordImport.LDIRECTORD_CF)));
  }

  private void reportUnusedServerGroups(KeepalivedConfig host) {
    Set<String> titles =
        host.virtualServers.stream().map(Statement::textWithoutBlock).collect(Collectors.toSet());
    host.serverGroups.forEach((name, block) -> {
      if (!titles.contains("virtual_server group " + name)) {
        remarks.note(block, "%s: no virtual_server uses it", name);
      }
    });
  }

  private void reportEmptyInput(KeepalivedConfig first) {
    SourcePosition place =
        coverage.missingIncludes().stream()
            .findFirst()
            .orElse(new SourcePosition(first.file, 1, 1));
    problems
        .at(place)
        .error(
            coverage.missingIncludes().isEmpty()
                ? "expected a vrrp_instance or a virtual_server, found none to import"
                : "expected a vrrp_instance or a virtual_server, found none to"
                    + " import; the file included here is missing");
  }

  /** Reports {@code @ID} lines that match no node and would otherwise be dropped silently. */
  private void reportUnmatchedConditions(List<String> nodes) {
    List<String> known = nodes.stream().map(this::configIdOf).toList();
    coverage
        .conditions()
        .forEach((id, place) -> {
          if (!known.contains(id)) {
            remarks.reportOmitted(
                place,
                "@%s: no node matches this condition; add the node with"
                    + " --peer %s, or with --peer NAME=%s if"
                    + " keepalived runs with \"-i %s\"",
                id,
                id,
                id,
                id);
          }
        });
  }

  private String configIdOf(String node) {
    return ids.getOrDefault(node, ConfigText.beforeAnyOf(".", node));
  }

  private void readConfigsOfInput(Input input, List<KeepalivedConfig> hosts) {
    Preprocessor preprocessor = readHostConfig(input, hosts);
    // A file with conditional lines describes the peers too.
    if (preprocessor.hasConditionalLines() && hosts.size() == 1) {
      peers.forEach(peer -> readHostConfig(new Input(peer, input.file(), input.text()), hosts));
    }
  }

  private Preprocessor readHostConfig(Input input, List<KeepalivedConfig> hosts) {
    Preprocessor preprocessor =
        new Preprocessor(
            configIdOf(input.node()), input.file(), includes, coverage, problems, remarks);
    List<SourceLine> lines = preprocessor.read(input.text());
    List<Statement> statements = BlockReader.read(lines, coverage, remarks);
    hosts.add(
        KeepalivedConfigReader.read(
            input.node(), input.file(), statements, accounts, problems, remarks));
    return preprocessor;
  }

  private List<String> inferNodeNames(List<KeepalivedConfig> hosts) {
    List<String> nodes = new ArrayList<>(hosts.stream().map(host -> host.node).toList());
    peers.stream().filter(peer -> !nodes.contains(peer)).forEach(nodes::add);
    int nodeCount = NodeCount.infer(hosts, nodes.size(), remarks);
    while (nodes.size() < nodeCount) {
      nodes.add(nodes.contains(UNNAMED) ? UNNAMED + "-" + nodes.size() : UNNAMED);
    }
    return nodes;
  }

  private String renderAuthkeys() {
    return """
    # Shared secret that authenticates cluster messages. Copy this file to each \
    node
    # over a secure channel, and keep it readable only by root (mode 600).
    auth 1
    1 sha256 %s
    """
        .formatted(key);
  }

  /** Validates the generated files as {@code ha check} would on each host. */
  private static List<Problem> validateGeneratedFiles(
      Map<String, String> files, List<KeepalivedConfig> hosts) {
    for (var file : files.entrySet()) {
      if (file.getValue().length() > ConfigFiles.BYTES_MAX) {
        String text =
            "would have more than %d bytes; split the cluster".formatted(ConfigFiles.BYTES_MAX);
        return List.of(new Problem(file.getKey(), 0, Severity.ERROR, text));
      }
    }
    ConfigFiles config =
        new ConfigFiles(
            Optional.of(files.get(ConfigFiles.HA_CF)),
            Optional.of(files.get(ConfigFiles.AUTHKEYS)),
            Optional.of(files.get(ConfigFiles.HARESOURCES)));
    return hosts.stream()
        .flatMap(host -> config.check(new AssumedHostFacts(host.node)).problems().stream())
        .distinct()
        .filter(problem -> problem.severity() == Severity.ERROR)
        .toList();
  }

  /** Quotes the offending line, because the file is not written and cannot be consulted. */
  private static Problem withOffendingLine(Problem problem, String text) {
    if (problem.line() == 0) {
      return problem;
    }
    String line = text.lines().skip(problem.line() - 1L).findFirst().orElse("");
    String masked =
        new MessageMasker()
            .addFile(problem.file(), formatOf(problem.file()), text)
            .apply(problem.file(), problem.line(), ConfigText.printable(line));
    return problem.withText(problem.text() + "; the generated line is: " + masked);
  }

  private static ConfigFormat formatOf(String file) {
    return file.equals(ConfigFiles.HA_CF) ? ConfigFormat.HA_CF : ConfigFormat.HARESOURCES;
  }
}
