import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/**
 * Generates the parts of the {@link StagedTree} that are not source files. The arguments are those
 * of {@link PackageInfo}, and the property "target" names the build directory.
 */
public final class Stage {
  private static final DateTimeFormatter CHANGELOG_DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss Z", Locale.ENGLISH);

  public static void main(String[] arguments) throws IOException, InterruptedException {
    PackageInfo info = PackageInfo.of(arguments);
    Path target = Path.of(System.getProperty("target"));
    BundledRuntime.link(target.resolve("runtime"), target.resolve("classes"));
    if (!Boolean.getBoolean("skipRuntimeCheck")) {
      RuntimeCheck.require(target.resolve("runtime"), info.glibc());
    }
    LinkArchive.write(Path.of("src/main/deb/links"), target.resolve("deb-links.tar"));
    writeDebianChangelog(info, target.resolve("changelog.gz"));
    resetModes(target.resolve("classes"));
  }

  private static void writeDebianChangelog(PackageInfo info, Path file) throws IOException {
    String text =
        "%s (%s) unstable; urgency=medium\n\n  * %s\n\n -- %s  %s\n"
            .formatted(
                PackageInfo.NAME,
                info.version(),
                PackageInfo.CHANGES,
                info.maintainer(),
                CHANGELOG_DATE.format(info.time().atOffset(ZoneOffset.UTC)));
    GzipParameters gzip = new GzipParameters();
    gzip.setCompressionLevel(Deflater.BEST_COMPRESSION);
    try (OutputStream out = new GzipCompressorOutputStream(Files.newOutputStream(file), gzip)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
  }

  /** The jar records the modes of these files, which would depend on the builder's umask. */
  private static void resetModes(Path classes) throws IOException {
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.toList()) {
        String mode = Files.isDirectory(file) ? "rwxr-xr-x" : "rw-r--r--";
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
      }
    }
  }
}
