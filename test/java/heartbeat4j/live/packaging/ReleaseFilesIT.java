package heartbeat4j.live.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the files in target/dist without installing them. */
@LabTest
@Tag("release")
class ReleaseFilesIT {
  private static final String HOME = "/usr/lib/heartbeat4j/";
  private static final String UNPACK_DEB = "dpkg-deb -x $0 .";
  private static final String UNPACK_RPM = "rpm2archive -n - <$0 | tar -x";
  private static final String UNPACK_ARCHIVE = "tar -xzf $0 --strip-components=2";

  /** Prints the mode, the digest or target, and the path of each file and link. */
  private static final String LIST =
      """
      find . -type l -printf 'link %l /%P\\n' -o -type f -printf '%m ' \
      -exec sh -c 'sha256sum <$0 | tr -d " \\n-"' {} ';' -printf ' /%P\\n'
      """;

  /**
   * Differs in the directory, the umask, the files' times, the time zone and the locale. Maven runs
   * on the same Java, whose version it writes into the jar's manifest.
   */
  private static final String BUILD_AGAIN =
      """
      umask 077
      tar -C "$0" --exclude=./target -c . | tar -x --no-same-permissions --touch
      JAVA_HOME=$1 TZ=Asia/Tokyo LC_ALL=C mvn -q -Prelease -Dmaven.test.skip package
      """;

  @TempDir Path directory;

  @Test
  void lintianFindsNoErrorAndOverridesOnlyTheRuntime() throws IOException {
    String findings = run("lintian --fail-on error $0", ReleaseFormat.DEB.file());

    assertFalse(findings.contains("absolute-symlink"), findings);
    for (String line : Files.readAllLines(Path.of("src/main/deb/lintian-overrides"))) {
      assertTrue(line.startsWith("#") || line.endsWith("/heartbeat4j/runtime/*]"), line);
    }
  }

  @Test
  void rpmlintFindsNoError() {
    Path filters = Path.of("src/main/rpm/rpmlintrc").toAbsolutePath();

    String findings = run("rpmlint -r $0 $1", filters, ReleaseFormat.RPM.file());

    assertTrue(findings.contains(" 0 errors, "), findings);
  }

  @Test
  void rpmIsRemovedBeforeTheAgentsAndKeepsItsLicenceWithoutDocumentation() {
    Path rpm = ReleaseFormat.RPM.file();

    assertTrue(run("rpm -qp --qf '[%{ORDERNAME} ]' $0", rpm).contains("resource-agents"));
    assertEquals("/usr/share/doc/heartbeat4j/copyright", run("rpm -qpL $0", rpm).strip());
  }

  @Test
  void checksumsCoverAllOtherFiles() {
    String verified = run("cd $0; sha256sum --check --strict SHA256SUMS", ReleaseFormat.DIST);

    assertEquals(run("ls $0 | sed '/^SHA256SUMS$/d; s/$/: OK/'", ReleaseFormat.DIST), verified);
    assertEquals(4, verified.lines().count(), verified);
  }

  @Test
  void allFormatsHaveTheSameFilesModesAndLinks() {
    Set<String> deb = list(UNPACK_DEB, ReleaseFormat.DEB);
    Set<String> rpm = list(UNPACK_RPM, ReleaseFormat.RPM);
    Set<String> archive = list(UNPACK_ARCHIVE, ReleaseFormat.ARCHIVE);

    assertEquals(
        Set.of(
            HOME + "install.sh",
            "/usr/share/doc/heartbeat4j/changelog.gz",
            "/usr/share/lintian/overrides/heartbeat4j"),
        differingPaths(deb, archive));
    assertEquals(
        Set.of(HOME + "install.sh", "/etc/init.d/heartbeat"), differingPaths(archive, rpm));
    assertEquals(List.of(), deb.stream().filter(it -> it.contains("/developers/")).toList());
  }

  @Test
  void sbomListsTheRuntimeAndExactlyTheShippedLibraries() throws IOException {
    Set<String> shipped =
        list(UNPACK_DEB, ReleaseFormat.DEB).stream()
            .filter(it -> it.matches(".* " + HOME + "lib/(?!heartbeat4j-).*\\.jar"))
            .map(it -> it.split(" ")[1])
            .collect(Collectors.toSet());
    String json = Files.readString(ReleaseFormat.find(".cdx.json"));
    JsonObject bom = JsonParser.parseString(json).getAsJsonObject();
    List<JsonObject> components = objects(bom, "components");

    assertEquals("CycloneDX", text(bom, "bomFormat"));
    assertEquals(
        shipped,
        components.stream()
            .filter(it -> text(it, "type").equals("library"))
            .flatMap(it -> objects(it, "hashes").stream())
            .filter(it -> text(it, "alg").equals("SHA-256"))
            .map(it -> text(it, "content"))
            .collect(Collectors.toSet()));
    JsonObject runtime = components.getLast();
    assertEquals("OpenJDK", text(runtime, "name"));
    String modules = run("sha256sum <DEB" + HOME + "runtime/lib/modules").split(" ")[0];
    assertTrue(runtime.get("components").toString().contains(modules));
    assertTrue(
        bom.getAsJsonObject("metadata").keySet().containsAll(Set.of("timestamp", "supplier")));
    String reported = run("DEB" + HOME + "runtime/bin/java -version");
    assertTrue(reported.contains("(build " + text(runtime, "version") + ")"), reported);
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void secondBuildIsIdentical() throws IOException {
    run(BUILD_AGAIN, Path.of("").toAbsolutePath(), System.getProperty("maven.java.home"));

    assertEquals(
        Files.readString(ReleaseFormat.DIST.resolve("SHA256SUMS")),
        Files.readString(directory.resolve("target/dist/SHA256SUMS")));
  }

  /** Unpacks the file into a directory named after its format. */
  private Set<String> list(String unpack, ReleaseFormat format) {
    // Debian's zsh has a directory of its own.
    return run("mkdir $1; cd $1; " + unpack + "; " + LIST, format.file(), format)
        .lines()
        .map(it -> it.replace("/zsh/vendor-completions/", "/zsh/site-functions/"))
        .collect(Collectors.toSet());
  }

  private static Set<String> differingPaths(Set<String> first, Set<String> second) {
    Set<String> lines = new TreeSet<>(first);
    lines.addAll(second);
    return lines.stream()
        .filter(it -> first.contains(it) != second.contains(it))
        .map(it -> it.split(" ")[2])
        .collect(Collectors.toSet());
  }

  private static List<JsonObject> objects(JsonObject parent, String name) {
    return parent.getAsJsonArray(name).asList().stream().map(JsonElement::getAsJsonObject).toList();
  }

  private static String text(JsonObject parent, String name) {
    return parent.get(name).getAsString();
  }

  /** Runs a script in the temporary directory; its arguments begin with $0. */
  private String run(String script, Object... arguments) {
    List<String> command =
        new ArrayList<>(List.of("env", "-C", directory.toString(), "sh", "-ec", script));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    return Shell.run(Map.of(), command, Duration.ofMinutes(25)).mustSucceed().text();
  }
}
