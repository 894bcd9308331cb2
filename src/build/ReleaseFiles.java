import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * Writes the files of a release to the directory "dist", after jdeb has built the Debian package.
 * The arguments are those of {@link Stage}.
 */
public final class ReleaseFiles {
  public static void main(String[] arguments) throws IOException {
    PackageInfo info = PackageInfo.of(arguments);
    Path target = Path.of(System.getProperty("target"));
    // Only packages for the build host may omit this check.
    RuntimeCheck.require(target.resolve("runtime"), info.glibc());
    List<StagedTree.Entry> tree = StagedTree.read(target);
    Path dist = Files.createDirectory(target.resolve("dist"));

    String deb = String.join("_", PackageInfo.NAME, info.version(), info.architecture());
    Files.copy(target.resolve(deb + ".deb"), dist.resolve(deb + ".deb"));
    RpmPackage.write(info, tree, dist);
    InstallArchive.write(info, tree, dist);
    Sbom.write(info, tree, target.resolve("bom.json"), dist);
    writeChecksums(dist);
    RuntimeAge.warnIfOutdated(
        target.resolve("runtime/legal/jdk-release"), LocalDate.now(ZoneOffset.UTC));
  }

  private static void writeChecksums(Path dist) throws IOException {
    StringBuilder sums = new StringBuilder();
    try (Stream<Path> files = Files.list(dist)) {
      for (Path file : files.sorted().toList()) {
        String digest = DigestUtils.sha256Hex(Files.readAllBytes(file));
        sums.append(digest + "  " + file.getFileName() + "\n");
      }
    }
    Files.writeString(dist.resolve("SHA256SUMS"), sums);
  }
}
