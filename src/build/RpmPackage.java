import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.eclipse.packager.rpm.FileFlags;
import org.eclipse.packager.rpm.RpmTag;
import org.eclipse.packager.rpm.RpmVersion;
import org.eclipse.packager.rpm.build.BuilderContext;
import org.eclipse.packager.rpm.build.BuilderOptions;
import org.eclipse.packager.rpm.build.DigestAlgorithm;
import org.eclipse.packager.rpm.build.FileInformation;
import org.eclipse.packager.rpm.build.FileInformationProvider;
import org.eclipse.packager.rpm.build.RpmBuilder;
import org.eclipse.packager.rpm.deps.RpmDependencyFlags;
import org.eclipse.packager.rpm.header.Header;

/**
 * Writes the RPM package with Eclipse Packager. That library's Maven plugin can neither read the
 * staged tree nor write a changelog.
 */
final class RpmPackage {
  private static final Path SCRIPTLETS = Path.of("src/main/rpm");

  private static final String LICENSES =
      "Apache-2.0 AND BSD-3-Clause AND MIT AND GPL-2.0-only WITH Classpath-exception-2.0";

  /** On the RHEL family, /etc/init.d is a link that belongs to another package. */
  private static final String INIT_SCRIPT = "/etc/init.d/heartbeat";

  /** The package owns these directories and those below them. */
  private static final List<String> OWNED_DIRECTORIES =
      List.of(
          "/etc/ha.d",
          "/etc/ufw",
          "/usr/lib/heartbeat4j",
          "/usr/lib/systemd/system/docker-.scope.d",
          "/usr/lib/systemd/system/libpod-.scope.d",
          "/usr/lib/systemd/system/machine-.scope.d",
          "/usr/libexec/heartbeat",
          "/usr/share/doc/heartbeat4j",
          "/usr/share/heartbeat");

  /** Includes the tools that every Debian host has, but a minimal RHEL host may lack. */
  private static final List<String> REQUIRES =
      List.of(
          "bash",
          "coreutils",
          "findutils",
          "gawk",
          "grep",
          "hostname",
          "iproute",
          "iputils",
          "procps-ng",
          "sed",
          "shadow-utils",
          "tar",
          "util-linux");

  /** Perl speeds up the commands, and runs dopd and cl_respawn. */
  private static final List<String> RECOMMENDS =
      List.of(
          "curl",
          "logrotate",
          "nftables",
          "perl-interpreter",
          "perl(Cwd)",
          "perl(Getopt::Long)",
          "perl(IO::Select)",
          "perl(POSIX)",
          "perl(Socket)",
          "perl(lib)",
          "resource-agents");

  /**
   * The stop of a resource may need these, so rpm must remove them after this package. They cannot
   * be requirements: resource-agents is in a repository that a host may lack.
   */
  private static final List<String> NEEDED_FOR_REMOVAL =
      List.of("curl", "nftables", "resource-agents");

  // The header tags of a spec file's OrderWithRequires, which the library does not name.
  private static final int ORDER_NAME = 5035;
  private static final int ORDER_VERSION = 5036;
  private static final int ORDER_FLAGS = 5037;

  /** RPMSENSE_SCRIPT_PREUN. */
  private static final int FOR_PREUN = 1 << 11;

  private static final String COPYRIGHT = "/usr/share/doc/heartbeat4j/copyright";

  private final PackageInfo info;
  private final RpmBuilder rpm;

  private RpmPackage(PackageInfo info, RpmBuilder rpm) {
    this.info = info;
    this.rpm = rpm;
  }

  static void write(PackageInfo info, List<StagedTree.Entry> tree, Path dist) throws IOException {
    RpmVersion version = new RpmVersion(info.version(), "1");
    Path file = dist.resolve(PackageInfo.NAME + "-" + version + "." + info.machine() + ".rpm");
    BuilderOptions options = new BuilderOptions();
    options.setFileDigestAlgorithm(DigestAlgorithm.SHA256);
    try (var rpm = new RpmBuilder(PackageInfo.NAME, version, info.machine(), file, options)) {
      RpmPackage writer = new RpmPackage(info, rpm);
      writer.describe();
      writer.addDependencies();
      writer.addScriptlets();
      writer.addFiles(tree);
      rpm.setHeaderCustomizer(header -> {
        writer.addTimeAndChangelog(header);
        addRemovalOrder(header);
      });
      rpm.build();
    }
  }

  private void describe() {
    RpmBuilder.PackageInformation header = rpm.getInformation();
    String summary = info.summary();
    header.setSummary(Character.toUpperCase(summary.charAt(0)) + summary.substring(1));
    header.setDescription(info.description());
    header.setGroup("System Environment/Daemons");
    header.setPackager(info.maintainer());
    header.setLicense(LICENSES);
    // Without this field, rpm takes the file for a source package.
    header.setSourcePackage(PackageInfo.NAME + "-" + rpm.getVersion() + ".src.rpm");
  }

  private void addDependencies() {
    rpm.addRequirement("glibc", info.glibc(), RpmDependencyFlags.GREATER, RpmDependencyFlags.EQUAL);
    REQUIRES.forEach(name -> rpm.addRequirement(name, ""));
    RECOMMENDS.forEach(name -> rpm.addRecommends(name, ""));
    rpm.addConflicts("heartbeat", "");
  }

  private void addScriptlets() throws IOException {
    rpm.setPostInstallationScript(Files.readString(SCRIPTLETS.resolve("post")));
    rpm.setPostTransactionScript(Files.readString(SCRIPTLETS.resolve("posttrans")));
    rpm.setPreRemoveScript(Files.readString(SCRIPTLETS.resolve("preun")));
    rpm.setPostRemoveScript(Files.readString(SCRIPTLETS.resolve("postun")));
  }

  private void addFiles(List<StagedTree.Entry> tree) throws IOException {
    BuilderContext payload = rpm.newContext();
    Set<Path> directories = new HashSet<>();
    for (StagedTree.Entry entry : tree) {
      if (entry.path().equals(INIT_SCRIPT)) {
        continue;
      }
      addDirectory(payload, Path.of(entry.path()).getParent(), directories);
      switch (entry) {
        case StagedTree.File(String path, int mode, byte[] content) ->
            payload.addFile(path, content, attributes(mode, flags(path)));
        case StagedTree.Link(String path, String target) ->
            payload.addSymbolicLink(path, target, attributes(0777, Set.of()));
      }
    }
  }

  private void addDirectory(BuilderContext payload, Path directory, Set<Path> added)
      throws IOException {
    if (OWNED_DIRECTORIES.stream().anyMatch(directory::startsWith) && added.add(directory)) {
      addDirectory(payload, directory.getParent(), added);
      payload.addDirectory(directory.toString(), attributes(0755, Set.of()));
    }
  }

  private static Set<FileFlags> flags(String path) {
    if (path.startsWith("/etc/")) {
      return EnumSet.of(FileFlags.CONFIGURATION, FileFlags.NOREPLACE);
    } else if (path.equals(COPYRIGHT)) {
      return EnumSet.of(FileFlags.LICENSE);
    } else if (path.startsWith("/usr/share/doc/") || path.startsWith("/usr/share/man/")) {
      return EnumSet.of(FileFlags.DOC);
    }
    return EnumSet.noneOf(FileFlags.class);
  }

  private FileInformationProvider<Object> attributes(int mode, Set<FileFlags> flags) {
    FileInformation attributes = new FileInformation();
    attributes.setMode((short) mode);
    attributes.setTimestamp(info.time());
    flags.forEach(attributes.getFileFlags()::add);
    return (_, _, _) -> attributes;
  }

  private void addTimeAndChangelog(Header<RpmTag> header) {
    int time = (int) info.time().getEpochSecond();
    header.putInt(RpmTag.BUILDTIME, time);
    header.putInt(RpmTag.CHANGELOG_TIMESTAMP, time);
    String author = info.maintainer() + " - " + rpm.getVersion();
    header.putStringArray(RpmTag.CHANGELOG_AUTHOR, author);
    header.putStringArray(RpmTag.CHANGELOG_TEXT, "- " + PackageInfo.CHANGES);
  }

  private static void addRemovalOrder(Header<RpmTag> header) {
    header.putStringArray(ORDER_NAME, NEEDED_FOR_REMOVAL.toArray(String[]::new));
    header.putStringArray(
        ORDER_VERSION, NEEDED_FOR_REMOVAL.stream().map(_ -> "").toArray(String[]::new));
    header.putInt(ORDER_FLAGS, NEEDED_FOR_REMOVAL.stream().mapToInt(_ -> FOR_PREUN).toArray());
  }
}
