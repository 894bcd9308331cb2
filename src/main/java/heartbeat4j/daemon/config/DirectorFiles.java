package heartbeat4j.daemon.config;

import heartbeat4j.balancer.config.DirectorExplanation;
import heartbeat4j.balancer.config.DirectorFileParser;
import heartbeat4j.balancer.config.ServiceCache;
import heartbeat4j.balancer.dataplane.HostRouting;
import heartbeat4j.balancer.model.DataPlaneKind;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.nft.Firewall;
import heartbeat4j.balancer.nft.ForwardingGuard;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.config.diagnostics.Problem;
import heartbeat4j.config.diagnostics.Severity;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.secrets.MessageMasker;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.ByteText;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Resource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Finds and validates ldirectord.cf and the load balancer files that haresources names. */
public final class DirectorFiles {
  static final String DEFAULT_NAME = "ldirectord.cf";

  /** In the runtime directory; holds the original values of the sysctls that were changed. */
  public static final String SYSCTL_FILE = "director.settings";

  /** Enough for thousands of real servers; a larger file is rejected. */
  public static final int BYTES_MAX = 4_000_000;

  private static final List<Path> NFT =
      List.of(Path.of("/usr/sbin/nft"), Path.of("/sbin/nft"), Path.of("/usr/bin/nft"));

  /** By line; the count of omitted problems has no line and comes last. */
  private static final Comparator<Problem> ORDER =
      Comparator.comparing((Problem problem) -> problem.line() == 0)
          .thenComparing(Comparator.naturalOrder());

  private DirectorFiles() {}

  /**
   * The result of validating one file.
   *
   * @param used whether a group in haresources uses the file
   * @param description the description of its settings; empty if the file is invalid
   * @param unreadable the file was skipped, because the calling user may not read it
   */
  public record Verdict(
      Path file,
      boolean used,
      boolean valid,
      boolean unreadable,
      List<Problem> problems,
      List<String> description) {
    public Verdict {
      problems = List.copyOf(problems);
      description = List.copyOf(description);
    }
  }

  /**
   * Validates all files that exist or are named by a group that may run here; a witness needs none.
   *
   * @param live whether these are this host's active files, so that its firewall is checked too
   */
  public static List<Verdict> validateAll(Path directory, ConfigResult checked, boolean live) {
    return validateAll(directory, checked, live, UnaryOperator.identity());
  }

  static List<Verdict> validateAll(
      Path directory, ConfigResult checked, boolean live, UnaryOperator<Path> staged) {
    boolean installed =
        new LocalHostFacts(directory, Optional.empty())
            .resourceScriptPath("ldirectord")
            .isPresent();
    Map<Path, Boolean> used = new LinkedHashMap<>();
    if (checked instanceof ConfigResult.Accepted accepted) {
      Policy policy = accepted.configuration().policy();
      if (policy.quorum().isWitness(policy.self())) {
        return List.of();
      }
      accepted.configuration().groups().stream()
          .filter(group -> policy.allowedOwners(group).contains(policy.self()))
          .flatMap(group -> group.resources().stream())
          .filter(DirectorFiles::isLoadBalancer)
          .forEach(resource ->
              used.put(
                  locate(directory, resource, staged),
                  !installed || resource.script().equals("director")));
    }
    Optional<Configuration> cluster =
        checked instanceof ConfigResult.Accepted accepted
            ? Optional.of(accepted.configuration())
            : Optional.empty();
    List<Verdict> verdicts = new ArrayList<>();
    used.forEach((file, builtIn) -> verdicts.add(validate(file, cluster, true, builtIn, live)));
    Path defaultFile = directory.resolve(DEFAULT_NAME);
    if (!used.containsKey(defaultFile) && Files.isRegularFile(defaultFile)) {
      verdicts.add(validate(defaultFile, cluster, false, !installed, false));
    }
    return List.copyOf(verdicts);
  }

  public static boolean isLoadBalancer(Resource resource) {
    return resource.script().equals("director") || resource.script().equals("ldirectord");
  }

  /** Locates the resource's file as ldirectord does. */
  public static Path locate(Path directory, Resource resource) {
    return locate(directory, resource, UnaryOperator.identity());
  }

  private static Path locate(Path directory, Resource resource, UnaryOperator<Path> staged) {
    String name = resource.arguments().isEmpty() ? DEFAULT_NAME : resource.arguments().getFirst();
    Path direct = staged.apply(ByteText.resolve(directory, name));
    Path inConfDirectory = staged.apply(ByteText.resolve(directory.resolve("conf"), name));
    return !Files.exists(direct) && Files.exists(inConfDirectory) ? inConfDirectory : direct;
  }

  /** Parses the file; blocks on DNS if it contains host names. */
  public static DirectorFile.Read parse(
      Path file, ServiceCache cache, Optional<Configuration> cluster) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw new IOException("it has more than " + BYTES_MAX + " bytes");
      }
      String text = ConfigFiles.decode(bytes);
      return DirectorFileParser.parse(
          PlainText.normalize(text), new LocalHostResolver(cluster), cache);
    }
  }

  /**
   * @param builtIn whether the built-in load balancer reads the file, rather than ldirectord
   */
  private static Verdict validate(
      Path file, Optional<Configuration> cluster, boolean used, boolean builtIn, boolean live) {
    String name = ByteText.of(file.getFileName());
    DirectorFile.Read read;
    try {
      read = parse(file, new ServiceCache(), cluster);
    } catch (IOException e) {
      boolean unreadable = LocalHostFacts.needsRootToRead(ByteText.of(file));
      Problem problem =
          unreadable ? ReadableConfig.unreadableFileWarning(name) : readFailureProblem(name, e);
      return new Verdict(file, used, false, unreadable, List.of(problem), List.of());
    }
    List<Problem> findings = new ArrayList<>(read.problems());
    boolean valid = read instanceof DirectorFile.Read.Accepted;
    List<String> description = List.of();
    List<Problem> firewall = new ArrayList<>();
    if (read instanceof DirectorFile.Read.Accepted(DirectorFile directorFile, _)) {
      findings.addAll(builtIn ? directorFile.limits() : List.of());
      valid = !builtIn || directorFile.isSupported();
      if (used && valid && directorFile.services().isEmpty()) {
        String text =
            "the file defines no virtual service, so nothing is balanced; add a"
                + " \"virtual = ADDRESS:PORT\" section";
        findings.add(new Problem(name, 0, Severity.WARNING, text));
      }
      boolean nftables = builtIn && used && directorFile.dataPlane() == DataPlaneKind.NFTABLES;
      if (nftables && live) {
        firewall.addAll(firewallProblems(name, directorFile));
      }
      if (builtIn && used && live) {
        routingNote(name, directorFile).ifPresent(firewall::add);
      }
      if (nftables && NFT.stream().noneMatch(Files::isExecutable)) {
        findings.add(
            new Problem(
                name,
                1,
                Severity.WARNING,
                "nft is not installed, so the load balancer cannot forward"
                    + " connections; install nftables"));
      }
      description = valid ? printableLines(DirectorExplanation.of(directorFile)) : description;
    }
    List<Problem> problems =
        Stream.concat(
                findings.stream().map(finding -> printableProblem(name, finding)).sorted(ORDER),
                firewall.stream())
            .toList();
    return new Verdict(file, used, valid, false, problems, description);
  }

  private static Problem readFailureProblem(String name, IOException failure) {
    return failure instanceof NoSuchFileException
        ? new Problem(
            name, 0, Severity.WARNING, "there is no such file; starting its resource fails")
        : new Problem(name, 0, Severity.ERROR, "cannot be read: " + failure.getMessage());
  }

  private static List<Problem> firewallProblems(String name, DirectorFile file) {
    Firewall.Report report = Firewall.inspect(file);
    return Stream.concat(
            report.blocks().stream().map(it -> new Problem(name, 0, Severity.WARNING, it)),
            report.notes().stream().map(it -> new Problem(name, 0, Severity.NOTE, it.text())))
        .toList();
  }

  private static Optional<Problem> routingNote(String name, DirectorFile file) {
    Path sysctlFile = RuntimePaths.of(System.getenv()).controlSocket().resolveSibling(SYSCTL_FILE);
    HostRouting routing = new HostRouting(Path.of("/"), sysctlFile, _ -> {});
    return Optional.of(routing.restriction(HostRouting.sysctlsNeededBy(List.of(file))))
        .filter(it -> !it.sysctls().isEmpty())
        .map(it -> new Problem(name, 0, Severity.NOTE, ForwardingGuard.describe(it)));
  }

  private static List<String> printableLines(List<String> lines) {
    return lines.stream().map(ConfigText::printable).map(MessageMasker::maskByContext).toList();
  }

  private static Problem printableProblem(String file, Problem finding) {
    return new Problem(
        file, finding.line(), finding.severity(), ConfigText.printable(finding.text()));
  }
}
